---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.begin.
# Follows look.yml in a procedure that works on one node at a time: lists the nodes, and acquires the Lease that keeps other procedures out.
# `todo` are the hosts that need work, if the plan does not know them. If a run may do this twice, `round` is the suffix of its groups.
# `written_objects` are those of kubeadm that it writes, as the module admission_info names them.
# `has_other_work` is set if the playbook also works on nodes without visiting them: if none needs a visit, nothing is printed.
- name: Start the procedure
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    __unprepared: >-
      {{ ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars) | map(attribute='visit_failed', default=''))
         | selectattr('1') | map('join', ': ') | list }}
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

    - name: List the nodes to work on
      quorum.kubeadm._waves:
        step: order
        plan: "{{ plan }}"
        procedure: "{{ procedure }}"
        todo: "{{ todo | default(plan.todo) }}"
        has_other_work: "{{ has_other_work | default(false) }}"
      run_once: true
      register: walk

    # Those of an earlier round or procedure would count for this one.
    - name: Forget earlier visits
      ansible.builtin.set_fact:
        visit_began: null
        visit_ended: null
      run_once: true

    # Also after another playbook of this run that had rules.
    - name: Prepare the gates, hooks and stops
      ansible.builtin.include_tasks: tasks/maintenance/rules.yml
      when: planned.rules is defined or hostvars.localhost.__progress is defined

    # What made it fail is no longer wanted: nobody would come to its end else.
    - name: Clean up after an earlier run
      when: walk.visits.nodes | length == 0 and (plan.lease.left or planned.rules.pending | default([]) | length > 0)
      run_once: true
      block:
        # One that was killed between its last visit and its end still measures.
        - name: Stop the probes of an earlier run
          ansible.builtin.include_tasks: tasks/maintenance/measure.yml
          vars:
            step: stop
            serving: "{{ plan.primary }}"
      always:
        - name: Release the Lease of an earlier run
          quorum.kubeadm._procedure_lease:
            state: free
            run: "{{ plan.lease.run }}"
            takes_over: "{{ plan.lease.takes_over }}"
            procedure: "{{ procedure }}"
          delegate_to: "{{ plan.primary }}"

    - name: End the play if no node needs work
      ansible.builtin.meta: end_play
      when: walk.visits.nodes | length == 0

    - name: Check that the API server admits the changes
      quorum.kubeadm._plan:
        step: admission
        procedure: "{{ procedure }}"
        hosts: "{{ walk.visits.nodes }}"
        objects: "{{ written_objects | default([]) }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: admitted

    - name: Lock out other procedures
      run_once: true
      block:
        - name: Wait for the processes of an interrupted run to exit
          quorum.kubeadm._run_processes:
            run: "{{ plan.lease.takes_over }}"
          delegate_to: "{{ item }}"
          loop: "{{ plan.lease.waits_for }}"

        - name: Acquire the Lease
          quorum.kubeadm._procedure_lease:
            options: "{{ planned.options | default(omit) }}"
            pending: "{{ walk.waves.pending }}"
            run: "{{ plan.lease.run }}"
            takes_over: "{{ plan.lease.takes_over }}"
            procedure: "{{ procedure }}"
          delegate_to: "{{ plan.primary }}"

        - name: Queue the nodes
          ansible.builtin.add_host:
            name: "{{ item }}"
            # Dedicated etcd hosts and separate proxies are visited one at a time too.
            groups: "{{ (item in walk.visits.workers) | ternary('visited_workers', 'visited_control_planes') }}{{ round | default('') }}"
            # All that a node has which the cluster alone knows.
            planned: "{{ (item in hostvars) | ternary(omit, planned) }}"
            walk: "{{ (item in hostvars) | ternary(omit, walk) }}"
          loop: "{{ walk.visits.nodes }}"
          changed_when: false

    - name: Run the pending hooks and check the gates
      ansible.builtin.include_tasks: tasks/maintenance/first_gates.yml
      when: planned.rules is defined

    - name: Prepare the packages
      any_errors_fatal: false
      block:
        - name: Prepare the package manager
          ansible.builtin.import_tasks: tasks/nodes/package_manager.yml

        - name: Complete interrupted package installations
          quorum.kubeadm.interrupted_packages:
          # Of a node that leaves and is dead, nothing was found.
          when: found.node is defined and found.node.packages_interrupted
      rescue:
        # The host has to stay in the run until the Lease is released.
        - name: Record the failure
          ansible.builtin.set_fact:
            visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm._why_failed }}"

    - name: End the run after a failure
      ansible.builtin.include_tasks: tasks/maintenance/not_started.yml
      vars:
        __first_failures: "{{ __unprepared }}"
      when: inventory_hostname == ansible_play_hosts | first and __unprepared | length > 0

    - name: Start measuring availability
      run_once: true
      block:
        - name: Start the probes
          ansible.builtin.include_tasks: tasks/maintenance/measure.yml
          vars:
            step: start
            serving: "{{ plan.primary }}"

        # What failed on the one host that a task runs on has failed on all of them to Ansible, also where it was rescued or ignored. None would be visited.
        - name: Clear errors of the measurement
          ansible.builtin.meta: clear_host_errors
