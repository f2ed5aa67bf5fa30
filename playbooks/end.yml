---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.end.
# Follows visits.yml, whatever has happened: reports the downtime, releases the Lease, and fails if the work on a node failed.
# `uncordon_advice` is a further way to return a node to service, if the procedure has one; {hosts} is replaced by the hosts.
- name: Finish the procedure
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  # No rescue and no always would be reached otherwise.
  ignore_unreachable: true
  vars:
    plan: "{{ planned.plan }}"
    failed: "{{ walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars, at_end=true) + outside_visits + ([] if is_intended else late_harm) }}"
    # A run that has changed nothing keeps no other procedure out. These two work on all hosts before their first visit.
    is_unfinished: >-
      {{ failed | length > 0
         and (plan.lease.left or plan.change_endpoint is truthy or plan.rotate_ca | default(none) is truthy or touched | length > 0) }}
    # `__part_of` names a playbook that has further stages.
    goes_on: "{{ __part_of is defined and failed | length == 0 }}"
    # The gate is the first step of a visit, but for the owner's hook.
    touched: >-
      {{ walk.visits.nodes | map('extract', hostvars) | selectattr('visit_stage', 'defined')
         | map(attribute='__node_maintenance_enter_gate.failed', default=false) | reject('true') | list
         + walk.visits.nodes | map('extract', hostvars) | map(attribute='visit_hook', default='') | select | list }}
    is_intended: "{{ plan.words.ignore_changed_answers | default(false, true) | bool }}"
    late_harm: >-
      {{ measured_records.results | default([]) | map(attribute='harm', default=[]) | flatten | map('regex_replace', '^', 'a client saw harm: ') }}
    outside_visits: "{{ (dropped_out | length > 0) | ternary([dropped_out | join(', ') ~ ': dropped out of the run after an error'], []) }}"
    control_planes_up: "{{ plan.order.control_planes | select('in', plan.nodes) | reject('in', plan.left_behind.hosts) }}"
    serving: "{{ control_planes_up | default([plan.primary], true) | quorum.kubeadm._standing(hostvars) | first }}"
  tasks:
    - name: End the play if no node needed work
      ansible.builtin.meta: end_play
      when: walk.visits.nodes | length == 0

    # Before a measurement that fails makes all hosts count as failed.
    - name: Record the hosts that failed in other plays
      ansible.builtin.set_fact:
        dropped_out: "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts) }}"
      run_once: true

    # Each part whatever has become of the one before: an API server that does not answer hides neither what happened nor why.
    - name: Stop measuring and release the Lease
      run_once: true
      block:
        - name: Stop measuring availability
          ansible.builtin.include_tasks: tasks/maintenance/measure.yml
          vars:
            step: stop

        # As in begin.yml. A visit that failed is in the variables of its host.
        - name: Clear errors of the measurement
          ansible.builtin.meta: clear_host_errors
          when: dropped_out | length == 0
      always:
        - name: Release the Lease and report the result
          block:
            - name: Release the Lease
              quorum.kubeadm._procedure_lease:
                state: "{{ 'marked' if is_unfinished else 'kept' if goes_on else 'free' }}"
                run: "{{ plan.lease.run }}"
                procedure: "{{ __part_of if goes_on else procedure }}"
                until_exit: "{{ goes_on }}"
                failed: "{{ failed | join('; ') }}"
              delegate_to: "{{ serving }}"
              register: lease

            # A drain can put both replicas on one node. Releasing the Lease has removed the taints of pending drains.
            - name: Spread CoreDNS over two nodes
              quorum.kubeadm._addons:
                dns_spread:
                  new_nodes: false
                  timeout: 60
              when:
                - failed | length == 0
                - plan.drains or plan.leaving | length > 0
                - plan.nodes | length > 1 and not plan.inputs.kubeadm_defaults
              delegate_to: "{{ serving }}"
              failed_when: false
          always:
            - name: Report durations and downtime
              quorum.kubeadm.procedure_report:
                visited: "{{ walk.visits.nodes }}"
                clients: "{{ plan.inputs.measure | ternary(plan.clients.keys(), []) }}"
                measured: "{{ measured_records.results | default([]) }}"
              register: __report

            - name: Keep the costs for the totals
              ansible.builtin.include_tasks: tasks/apply/record.yml
              vars:
                __recorded:
                  reports: "{{ hostvars.localhost.__apply.reports | default([]) + [__report.cost] }}"
              when: __part_of is defined and __report.cost is defined

            - name: List the skipped nodes
              ansible.builtin.debug:
                msg: "{{ plan.left_behind.notice }}"
              when: plan.left_behind.notice | length > 0

            - name: List the nodes that are left after a stop
              quorum.kubeadm._waves:
                step: gates
                moment: end
              when: hostvars.localhost.__progress.is_clean | default(false)

            - name: Check that the procedure succeeded on every node
              ansible.builtin.assert:
                that: problems | length == 0
                fail_msg: "{{ [problems, cordoned | ternary(left, []), next, cordoned | ternary(other_way, [])] | flatten | select | join('\n') }}"
                quiet: true
              vars:
                problems: "{{ [failed, lost, (lease is unreachable) | ternary([serving ~ ' is unreachable, so the Lease was not released'], [])] | flatten }}"
                lost: "{{ __report.cost.lost_writes | default(0) | ternary(['Acknowledged writes are lost: run quorum.kubeadm.verify to check etcd.'], []) }}"
                cordoned: "{{ plan.visits | quorum.kubeadm._still_cordoned(hostvars, living.cluster.nodes | default([])) }}"
                left: "{{ cordoned | join(', ') }}: still cordoned, as an earlier run left {{ (cordoned | length > 1) | ternary('them', 'it') }}."
                other_way: "{{ uncordon_advice | default('') | replace('{hosts}', cordoned | join(',')) }}"
                # A gate or a stop may halt the same command again before it gets to those nodes.
                next: >-
                  Correct this, and run `ansible-playbook quorum.kubeadm.{{ __part_of | default(procedure) }}` again with the same options{{
                  hostvars.localhost.__progress.halted | default('') | ternary('', ': it continues, and returns any node that is out of service') }}.
