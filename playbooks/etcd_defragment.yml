---
# Gives back the space that etcd's databases do not use, one member after the other: docs/operations/etcd.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: etcd_defragment

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: etcd_defragment

# A worker is among them only if an earlier run has left it out of service.
- name: Defragment one etcd member at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: etcd_defragment
    work: ../etcd_defragment/work.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: etcd_defragment
