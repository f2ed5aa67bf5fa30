---
bugfixes:
  - kubeadm_init, kubeadm_join - before an unfinished node is reset, its API server gets 20 seconds instead of 2 to show that it serves other nodes or pods.
