---
# Finds the causes of a broken cluster, and with -e repair=CLUSTER_NAME applies their remedies: docs/operations/repair.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: repair
    __hosts_read_only: true

- name: Diagnose and repair
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  # The facts of a host that has dropped out would be stale in the next round.
  any_errors_fatal: true
  vars:
    __hosts_read_only: true
    procedure: repair
    plan: "{{ planned.plan }}"
    answers: "{{ found.node is defined }}"
  tasks:
    - name: Discard the results of an earlier repair
      ansible.builtin.set_fact:
        __round: {}
      run_once: true

    - name: Diagnose and repair
      block:
        - name: Run the rounds
          ansible.builtin.include_tasks: tasks/repair/rounds.yml
      always:
        - name: Release the lock after a failure
          ansible.builtin.import_tasks: tasks/repair/unlock.yml
