---
# Reboots the nodes of a living cluster that ask for it, one after the other: docs/operations/reboot.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reboot

- name: Begin
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: reboot

- name: Reboot one node after the other
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: reboot
    work: ../reboot/work.yml

- name: End
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: reboot
