---
minor_changes:
  - repair - creates kube-proxy, CoreDNS, and kubeadm's ConfigMaps, roles and bindings again if they were deleted, and names a full or read-only disk, a wrong
    clock and a blocked port. If a cluster does without an add-on and has no known replacement, set ``proxy.disabled`` or ``dns.disabled`` in
    ``cluster_kubeadm_config``.
  - cluster_info - reports at once if a ready API server forbids the requests of ``admin.conf``, instead of trying again for 90 seconds.
