---
- name: Remove the out-of-service taint
  quorum.kubeadm._repair_cluster:
    repair_taint:
      names: "{{ step.names }}"
      state: absent
