---
- name: Download the updates
  ansible.builtin.include_role:
    name: quorum.kubeadm.reboot
    tasks_from: prepare
    rolespec_validate: false
  vars:
    reboot_facts: "{{ found.node }}"
