---
# One node: taken out of service, worked on, and put back, unless it leaves the cluster. `work` is the task file of what a procedure does, `plan` the plan.
# A play that includes this ignores hosts that become unreachable: only so the last play is reached, which says what is left and lets go of the Lease.
# So each task of `work` that connects to a host registers its result as `__visit_<name>`: see the lookup _lost_connections.
- name: Work on the node
  vars:
    visit: "{{ plan.visits[inventory_hostname] }}"
    node_maintenance_node: "{{ visit.name }}"
    node_maintenance_control_plane: "{{ visit.control_plane }}"
    node_maintenance_serving: "{{ visit.serving }}"
    node_maintenance_absent: "{{ plan.left_behind.nodes }}"
    node_maintenance_drain: "{{ plan.drains and not visit_keeps_pods | default(false) }}"
    node_maintenance_evict_unmanaged: "{{ plan.words.evict_unmanaged_pods | default(false, true) | bool }}"
    node_maintenance_ignore_missing_images: "{{ plan.words.ignore_missing_images | default(false, true) | bool }}"
    node_maintenance_fail_jobs: "{{ plan.words.fail_jobs | default(false, true) | bool }}"
    node_maintenance_ignore_admission: "{{ plan.words.ignore_admission | default(false, true) | bool }}"
    node_maintenance_drain_timeout: "{{ plan.inputs.drain_timeout }}"
    node_maintenance_job_timeout: "{{ plan.inputs.drain_job_timeout }}"
    node_maintenance_replace_first: "{{ plan.replacement.first }}"
    node_maintenance_fall_back: "{{ plan.replacement.fall_back }}"
    node_maintenance_leave_balancers: "{{ plan.inputs.orderly_shutdown }}"
    node_maintenance_interrupted: "{{ admitted.down | default([]) }}"
    node_maintenance_wave: "{{ wave_nodes | default([]) }}"
    node_maintenance_run: "{{ plan.lease.run }}"
    node_maintenance_proxies: "{{ visit.proxies }}"
    node_maintenance_proxy_sockets: "{{ visit.sockets | default({}) }}"
    node_maintenance_backend: "{{ visit.backend | default('') }}"
    node_maintenance_forwarders: "{{ visit.forwarders | default([]) }}"
    node_maintenance_api_balancer: "{{ visit.balancer | default({}) }}"
    node_maintenance_address: "{{ visit.address }}"
    node_maintenance_later: "{{ visit.later }}"
    node_maintenance_compare_answers: "{{ visit.returns and not plan.words.ignore_changed_answers | default(false, true) | bool }}"
  environment:
    # By this the next run finds what this one has left at work, should it die.
    QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
  block:
    - name: Record the start time
      ansible.builtin.set_fact:
        visit_began: "{{ now().timestamp() }}"
        visit_stage: "{{ visit.enters | ternary('enter', 'work') }}"

    - name: Take the node out of service and work on it
      when: not query('quorum.kubeadm._lost_connections')
      block:
        - name: Record the step in the Lease
          quorum.kubeadm._procedure_lease:
            run: "{{ plan.lease.run }}"
            procedure: "{{ procedure }}"
            step: enters {{ visit.name }}
          delegate_to: "{{ visit.serving }}"
          register: __visit_lease

        - name: Run the hook before the drain
          ansible.builtin.include_tasks: visit_before_drain.yml
          when: planned.rules is defined and visit.enters

        - name: Take the node out of service
          ansible.builtin.include_role:
            name: quorum.kubeadm.node_maintenance
            tasks_from: enter
            # As for all roles that are given what the plan has checked.
            rolespec_validate: false
          vars:
            node_maintenance_address: "{{ '' if visit.keeps_address is defined else visit.address }}"
          when: visit.enters

        - name: Record the start of the work
          ansible.builtin.set_fact:
            visit_stage: work

        - name: Run the procedure's tasks
          ansible.builtin.include_tasks: "{{ 'etcd_host.yml' if inventory_hostname in plan.etcd_hosts else 'proxy_host.yml' if 'standbys' in visit else work }}"

    - name: Fail after a lost connection
      ansible.builtin.import_tasks: none_lost.yml

    - name: Return the node to service
      ansible.builtin.include_role:
        name: quorum.kubeadm.node_maintenance
        tasks_from: leave
        rolespec_validate: false
      when: visit.returns

    - name: Resume measuring from the node
      ansible.builtin.include_tasks: measure.yml
      vars:
        step: resume
        serving: "{{ visit.serving }}"
      when: visit.returns and not visit_keeps_probes | default(false)

    - name: Check what clients have seen during the visit
      ansible.builtin.include_tasks: measure.yml
      vars:
        step: check
        serving: "{{ visit.serving }}"
      when: not plan.words.ignore_changed_answers | default(false, true) | bool

    - name: Complete the visit
      ansible.builtin.include_tasks: visit_completed.yml
      when: planned.rules is defined

    - name: Record the success
      ansible.builtin.set_fact:
        visit_stage: done
  rescue:
    # Ansible sets neither variable when an include fails to load.
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: >-
          {{ ansible_failed_task.name | default('Load a role or task file') or ansible_failed_task.action }}:
          {{ ansible_failed_result | default({}) | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false))
          }}{{ ' (hook ' ~ visit_hook ~ ')' if visit_hook | default('') else '' }}

    # Otherwise the next run would begin by changing another node.
    - name: Mark the node that clients have seen harm from, so that it is visited first
      quorum.kubeadm.node_drain:
        node: "{{ visit.name }}"
        state: entered
        run: "{{ plan.lease.run }}"
      delegate_to: "{{ visit.serving }}"
      become: true
      when: visit.returns and __measured_checked | default({}) is failed
      register: __marked_again
      failed_when: false

    - name: Recover a node that is unchanged or was rolled back
      when: inventory_hostname not in plan.etcd_hosts and (visit_stage == 'enter' or ansible_failed_result.restored | default(false))
      block:
        - name: Return the node to service after the failure
          ansible.builtin.include_role:
            name: quorum.kubeadm.node_maintenance
            tasks_from: leave
            rolespec_validate: false
          vars:
            # It has what it had.
            node_maintenance_version: ""

        - name: Undo the hook before the drain
          when: planned.rules.hooks.after_return is defined
          block:
            - name: Run the hook after the return
              ansible.builtin.include_tasks: visit_after_return.yml
          rescue:
            - name: Record that the hook is still pending
              ansible.builtin.set_fact:
                visit_failed: >-
                  {{ visit_failed }}; and the hook after the return failed:
                  {{ ansible_failed_result | default({}) | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false)) }}
      rescue:
        # The host has to stay in the run until the last play has said what is left.
        - name: Record that the node is still out of service
          ansible.builtin.set_fact:
            visit_failed: >-
              {{ visit_failed }}; and the node is not back in service:
              {{ ansible_failed_result | default({}) | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false)) }}

    # After an include that failed to load, the host counts as failed despite the rescue, and Ansible ends the run with status 0 if that is the whole batch.
    # In a larger batch this would revive hosts that have lost their connection; next_wave.yml ends the play there.
    - name: Keep the host in the run
      ansible.builtin.meta: clear_host_errors
      when: planned.rules is defined and wave_nodes is not defined
  always:
    - name: Record the end time
      ansible.builtin.set_fact:
        visit_ended: "{{ now().timestamp() }}"
