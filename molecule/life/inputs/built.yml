---
cluster_kubernetes_version: 1.36.5
# Saves `upgrade` the step of upgrading etcd from kubeadm's 3.6.8, which the long test etcd_step covers.
cluster_kubeadm_config:
  etcd: {local: {imageTag: 3.6.11-0}}
