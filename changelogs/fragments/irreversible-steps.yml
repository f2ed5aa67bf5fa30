---
minor_changes:
  - >-
    remove_node, site - removing a node that has local PersistentVolumes, or giving its name to a new machine, now needs ``-e abandon_local_volumes=yes``. The
    refusal names the volumes and their claims, and so does ``reset``. If you removed such a node earlier, its pods are Pending and ``kubectl describe pv``
    still names it; the files stay on its disk.
  - rotate_encryption_key - objects that a webhook, a policy or a missing namespace keeps from being rewritten are named before any change.
bugfixes:
  - >-
    rotate_encryption_key - **the old key could be removed while objects still needed it**, such as a Secret whose namespace had been removed by force, before
    Kubernetes 1.37. An API server that restarts then does not become ready. **If you have ever rotated a key or turned encryption off, check before the next
    restart:** ``rotate_encryption_key --check`` names the affected objects, or, if encryption is off by now,
    ``ansible cp1 --become -m quorum.kubeadm.stored_encryption``. A list of Secrets proves nothing, since it can come from the API server's cache.
    Keep old keys and archives until then; "Objects whose key is gone" in docs/configuration/encryption.md has the repair. A key or provider is now
    removed only if etcd's own data show that nothing is stored with it, also by ``reconfigure`` and ``upgrade``.
  - rotate_encryption_key - it said that all snapshots contain the old key. Only archives do; keep the key as long as earlier scheduled snapshots.
  - >-
    remove_node - refuses the host whose own address or name is the endpoint; run ``change_endpoint`` first. Other procedures that visit this host announce the
    downtime.
  - >-
    site - a new cluster could be initialised into another cluster's external etcd if etcd's JSON gateway was off or refused the request. ``kubectl get nodes``
    then shows the nodes of both. etcd is now also read by gRPC, and one that cannot be read is refused.
  - metrics - ``QuorumEtcdNoLeader`` no longer fires for a healthy external etcd without a usable JSON gateway.
  - >-
    site - an only control plane whose etcd manifest had been moved away was taken for an interrupted join, and reset. That is refused. When an unfinished
    ``kubeadm init`` is reset, etcd's data and the keys are kept in ``/var/lib/quorum.kubeadm/replaced``.
  - snapshot - no longer deletes the archives of another cluster of the same name, nor the new archive if others have a later date.
  - remove_node, reset - the paths of ``cluster_files`` are deleted only on control planes, where they were written.
  - snapshot - archives lacked your own EncryptionConfiguration if the API server mounts it at another path than the host has it.
