---
- name: Restart the kubelet without the checkpoint that it refuses
  quorum.kubeadm._repair_host:
    kubelet_checkpoint: {}
  register: __repair_checkpoint
