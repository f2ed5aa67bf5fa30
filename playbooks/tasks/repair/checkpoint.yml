---
- name: Restart the kubelet without the checkpoint that it refuses
  quorum.kubeadm.kubelet_checkpoint:
  register: __repair_checkpoint
