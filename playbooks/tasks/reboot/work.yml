---
- name: Update and reboot the host
  ansible.builtin.include_role:
    name: quorum.kubeadm.reboot
    rolespec_validate: false
  vars:
    reboot_facts: "{{ found.node }}"
    reboot_always: "{{ plan.words.reboot_all | default(false) | bool }}"
    reboot_updates: "{{ plan.words.reboot_update | default(false) | bool }}"
    reboot_updates_downloaded: true
