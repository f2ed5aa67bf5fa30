---
# Follows the look of site_plan.yml: checks what the plan cannot, and finds the hosts that differ from it.
- name: Check that no setting is lost
  ansible.builtin.import_playbook: ../drift/preserve.yml
  vars:
    preserved_before: site

- name: Compare the hosts with the plan
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
    ways: "{{ plan.ways[inventory_hostname] | default([]) }}"
  tasks:
    - name: Acquire the Lease
      ansible.builtin.import_tasks: ../lease/borrow.yml
      vars:
        __lease_borrower: "{{ procedure }}"
        # No task runs after a play has failed.
        __lease_until_exit: true
      # What a restored API server has before the restore takes its Lease is from the snapshot.
      when: plan.restore is none or plan.restore.path | length > 0

    - name: Check the Helm releases
      ansible.builtin.import_tasks: ../charts/releases.yml
      vars:
        charts_stage: check
      run_once: true

    - name: Check that the pod network's manifest undoes no edit
      ansible.builtin.import_tasks: ../drift/pod_network.yml
      vars:
        __edits_stage: check
      when: "'restore' not in plan.words and not plan.words.discard_settings | default(false, true) | bool"

    - name: Check that the API server admits the new nodes
      quorum.kubeadm._plan:
        step: admission
        procedure: site
      delegate_to: "{{ plan.primary }}"
      run_once: true
      when: plan.joining | length > 0 and not plan.initialise and 'restore' not in plan.words and living.cluster.reachable | default(false)

    - name: Evaluate the roles for the workers
      quorum.kubeadm._plan:
        step: expectations
        file: compared.yml
      run_once: true
      register: __site_expected

    - name: Find what differs on the host
      quorum.kubeadm._host_differences:
        file: compared.yml
        expected_variable: __site_expected
      when: inventory_hostname not in __site_expected.not_compared
      # For an unchanged node, this takes the place of tasks/drift/files.yml.
      register: kubeadm_files

    - name: Record containerd as unchanged until its role runs
      ansible.builtin.set_fact:
        containerd_configured: {changed: false}
      run_once: true

    - name: List the hosts that need work
      quorum.kubeadm._plan:
        step: scope
        differences_variable: kubeadm_files
        releases: "{{ __charts.releases | default([]) }}"
        quiet: "{{ procedure | default('') == 'apply' or planned.plan.restore is not none }}"
      run_once: true
      register: __site_scope
