---
- name: Load the kernel modules and set the kernel parameters
  quorum.kubeadm.node_settings:
    kernel_only: true
    kernel_modules: "{{ step[inventory_hostname].modules }}"
    sysctls: "{{ step[inventory_hostname].parameters }}"
