---
minor_changes:
  - >-
    Add ``cluster_etcd_topology``. With ``dedicated``, etcd runs on the hosts of the group ``etcd``, and every playbook maintains it there. With ``external``,
    the cluster uses an etcd that someone else operates.
  - adopt - describes an external etcd, so that ``site``, ``snapshot``, ``upgrade``, ``reconfigure`` and ``remove_node`` work on such a cluster.
  - Add the module ``snapshot_extract``, which takes etcd's snapshot out of an archive, also an encrypted one.
  - kubeadm_init - refuses an external etcd that has the data of another cluster.
bugfixes:
  - reset - no longer deletes the data of an external etcd's member that runs on a node, as Kubespray's does.
  - >-
    restore - from a member's database that an earlier restore had set aside in ``/var/lib/quorum.kubeadm/replaced``, it restored the data of the running member
    instead.
  - Limits on anonymous requests, as in the hardened profile, are refused on Kubernetes 1.31 without their feature gate. The API server would not start.
  - >-
    site - when nodes join and all pods of CoreDNS run on one node, replaces one of them, so that DNS survives the loss of that node. ``verify`` warns of
    such a cluster.
  - site - the summary no longer names a kubeconfig that an adopted control plane lacks, and its ``verify`` command has the run's vault options.
  - change_endpoint - the summary names pods whose ``KUBERNETES_SERVICE_HOST`` is the address of one API server.
