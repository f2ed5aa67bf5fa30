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
  environment:
    # As in tasks/maintenance/visit.yml.
    QUORUM_KUBEADM_RUN: "{{ planned.plan.lease.run }}"
  tasks:
    - name: Prepare the node
      when: planned.plan.words.reboot_update | default(false) | bool
      block:
        - name: Prepare the node while it is in service
          when: not query('quorum.kubeadm.lost_connections')
          block:
            - name: Download the updates
              ansible.builtin.include_role:
                name: quorum.kubeadm.reboot
                tasks_from: prepare
                rolespec_validate: false

        - name: Fail after a lost connection
          ansible.builtin.import_tasks: tasks/maintenance/none_lost.yml
      rescue:
        # The host has to stay in the run until the last play has said what is left; no node is visited then.
        - name: Record the failure
          ansible.builtin.set_fact:
            visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm.why_failed }}"

- name: Reboot one node at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: reboot
    work: ../reboot/work.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: reboot
