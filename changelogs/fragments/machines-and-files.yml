---
breaking_changes:
  - >-
    remove_node - snapshots, the audit log, backups of files, logins and copies of your static pods no longer stay on the machine. They move into an archive
    in ``/var/lib/quorum.kubeadm/removed-nodes`` on a control plane, from which you can extract them with ``tar``. Logs of pods are deleted; copy them before
    the removal if you need them.
  - >-
    site - another ``cluster_endpoint_address``, or the type ``node_local``, is refused while nodes use the virtual IP. Run ``change_endpoint`` instead.
  - >-
    cluster_fetch_kubeconfig_to - a file with another cluster's kubeconfig is refused. Delete it, or choose another path. ``reset`` deletes the cluster's own.
security_fixes:
  - remove_node - a machine that leaves keeps no secret of the cluster, also not in containerd's database or in further copies of ``admin.conf``.
  - >-
    renew_certificates, rotate_ca, upgrade, restore, repair - a user's copy of ``admin.conf`` that expired before ``admin.conf`` itself is no longer renewed.
bugfixes:
  - >-
    kubeadm_join - the kubelet of a worker that was installed from a bundle no longer logs "Unable to read config path" every second. On a worker that has
    joined already, create the directory ``/etc/kubernetes/manifests``.
  - >-
    remove_node - a cloned machine is only reset. The node or etcd member whose name it has in its files is no longer drained or removed, and the other
    playbooks name this command.
  - remove_node - a host whose ``ansible_host`` leads to another machine than that of the node is refused.
  - remove_node, reset - a proxy or etcd host of another cluster is refused. Files of ``cluster_files`` and kubeconfigs on shared storage stay.
  - orderly_shutdown - the shutdown of a cloned machine no longer takes the original's pods out of their Services.
  - The timers of a cloned control plane or etcd host no longer upload archives, take the Lease, or move etcd's leadership in the original's name.
  - kubeadm_init, kubeadm_join - a ``/root/.kube/config`` with other clusters or logins is no longer replaced.
