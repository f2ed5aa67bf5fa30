---
minor_changes:
  - >-
    One file with the hosts, the SSH user and the endpoint's address is a whole inventory, and the examples are that short. ``cluster_endpoint_name``
    defaults to the cluster's own name, and to ``api.kubeadm.internal`` for a new one. The controller's kubeconfig then has the address as its server.
  - Without ``cluster_statistics_password``, HAProxy serves no statistics, and no run is refused.
  - >-
    Without an ``ansible.cfg``, the playbooks use pipelining and SSH keep-alives, and no compression. They use sudo for a user other than root.
    Your own settings win. For a host whose sudo has ``requiretty``, write ``ansible_pipelining: false``.
breaking_changes:
  - >-
    Without ``cluster_kubernetes_version``, an existing cluster keeps its version, also in ``upgrade``, which took the collection's default before.
    Write the version that you want.
