---
- name: Remove the out-of-service taint
  quorum.kubeadm.repair_taint:
    names: "{{ step.names }}"
    state: absent
