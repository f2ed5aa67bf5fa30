---
# Takes a whole cluster off its machines, with everything that it keeps: docs/operations/nodes.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reset

- name: Reset all hosts of the cluster
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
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

    # The next cluster may have another endpoint, and would then take the file for another cluster's.
    - name: Delete the admin kubeconfig on the controller
      quorum.kubeadm.fetch_kubeconfig:
        dest: "{{ plan.inputs.fetch_kubeconfig_to }}"
        state: absent
      when: plan.inputs.fetch_kubeconfig_to | length > 0 and inventory_hostname == plan.primary and found.node.state == 'control_plane'
      # A broken cluster may have lost admin.conf.
      failed_when: false

    - name: Reset the host
      ansible.builtin.include_tasks: tasks/nodes/reset.yml

    - name: Print the summary
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ plan }}"
      run_once: true
