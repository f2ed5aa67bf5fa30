---
bugfixes:
  - reconfigure - a change to etcd's settings could take two more minutes on each control plane, because the manifest was replaced before the restarted kubelet
    had mounted the old pod's volumes.
  - reconfigure - no longer warns about kubeadm's unedited files on nodes that this release has joined.
  - reconfigure, site - refuse to write an EncryptionConfiguration from ``cluster_files`` that lacks the key with which the API servers encrypt. It made Secrets
    unreadable after a key had been rotated on the nodes only.
