---
# Takes a whole cluster off its machines, with everything that it keeps: docs/operations/nodes.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reset

- name: Reset all hosts of the cluster
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    # It goes with the cluster.
    - name: Acquire the Lease
      ansible.builtin.import_tasks: tasks/lease/borrow.yml
      vars:
        __lease_borrower: reset

    - name: Reset the host
      ansible.builtin.include_tasks: tasks/nodes/reset.yml

    - name: Print the summary
      quorum.kubeadm.cluster_summary:
        plan: "{{ plan }}"
      run_once: true
