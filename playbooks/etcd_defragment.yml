---
# Gives back the space that etcd's databases do not use, one member after the other: docs/operations/etcd.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: etcd_defragment

- name: Begin
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: etcd_defragment

# A worker is among them only if an earlier run has left it out of service.
- name: Defragment one member after the other
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: etcd_defragment
    work: ../etcd_defragment/work.yml

- name: End
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: etcd_defragment
