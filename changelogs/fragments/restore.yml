---
minor_changes:
  - restore - ``-e restore_again=yes`` begins with the snapshot although an earlier restore has not ended.
  - restore - ends by checking that every API server serves the snapshot's data.
  - remove_node, reset - keep a copy of your static pods in ``/var/lib/quorum.kubeadm/removed-static-pods``, and say so.
bugfixes:
  - restore - no longer takes the data of a repair, or of a completed restore, for those of a killed run.
  - restore, site - a node that is reset to join again keeps your static pods, the files that they mount, and your files in ``/etc/kubernetes/pki``.
  - restore - puts the snapshot where etcd's manifest has its data and its log, and keeps the old data from there. A reset removes them from there.
  - restore - runs kubeadm's preflight checks, pulls the images and checks the disk space on all control planes before it stops any.
  - restore - checks a snapshot on a host against the encryption keys, and keeps an encryption flag that was only in the manifests and the inventory.
  - restore - refuses a first control plane that cannot serve the endpoint, and resets a node through the socket of its own container runtime.
  - remove_node - refuses to remove the last host whose static pod or keepalived service can serve the endpoint.
