---
# Reboots the nodes of a living cluster that ask for it, one after the other: docs/operations/reboot.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reboot

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: reboot

- name: Download the updates before any node is drained
  hosts: "{{ groups.visited_control_planes | default([]) + groups.visited_workers | default([]) }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Download the updates
      ansible.builtin.include_tasks: tasks/maintenance/preparation.yml
      vars:
        work: ../reboot/prepare.yml
      when: plan.words.reboot_update | default(false) | bool

- name: Reboot one node at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: reboot
    work: ../reboot/work.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: reboot
    uncordon_advice: >-
      To return only {hosts} to service, without updates, run `ansible-playbook quorum.kubeadm.reboot --limit {hosts}` without reboot_update and reboot_all.
