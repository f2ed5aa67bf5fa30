---
minor_changes:
  - repair - raises etcd's quota to that of the inventory during the alarm NOSPACE.
  - repair - takes a CA, service account key or encryption configuration that no host has from an archive (``repair_archive``, ``repair_identity``).
  - >-
    repair - finds objects whose encryption key is gone, gives the key back from the inventory or an archive, or deletes them and keeps a copy
    (``repair_delete_encrypted_with``).
  - repair, verify - report kernel parameters and modules that have changed. ``repair`` sets them again.
bugfixes:
  - upgrade - replaces a kubelet or kubeadm that is ahead of the inventory. Other playbooks pointed to ``upgrade``, which visited no node.
  - reconfigure, verify - a kubeadm of another version no longer hides the drift of its node.
  - >-
    node - kernel parameters and modules stay after a boot, even if a file such as ``/etc/sysctl.d/hardening.conf`` or a blacklist in ``modprobe.d``
    contradicts them. Run ``site`` once to get this on an existing cluster.
  - repair - a deleted ConfigMap of CoreDNS gets the Corefile that its pods still have, instead of the default one.
  - repair, verify - start although an edit has left ``kubeadm-config`` unreadable. ``repair`` replaces it, and keeps a copy.
