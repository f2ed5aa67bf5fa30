---
# The start of a run with gates, hooks or a stop, before it has the Lease.
- name: Start counting the waves
  ansible.builtin.include_tasks: wave_check.yml
  vars:
    wave_moment: listed
  when: inventory_hostname == ansible_play_hosts | first

# Ansible ends a whole run at a task that it cannot parse, such as one with an unknown module. Better now than on a drained node.
- name: Load the hooks without running them
  ansible.builtin.include_tasks: visit_hook_syntax.yml
  loop: "{{ (planned.rules.hooks | default({})).values() }}"
  loop_control:
    loop_var: __hook_file
  when: inventory_hostname == ansible_play_hosts | first

- name: Finish a run that ended after its last visit
  when: planned.rules is defined and walk.visits.nodes | length == 0 and (plan.lease.left or planned.rules.pending | length > 0)
  block:
    - name: Wait for the processes of an interrupted run to exit
      quorum.kubeadm._run_processes:
        run: "{{ plan.lease.takes_over }}"
      delegate_to: "{{ item }}"
      loop: "{{ plan.lease.waits_for }}"
      run_once: true

    - name: Acquire the Lease
      quorum.kubeadm._procedure_lease:
        options: "{{ planned.options | default(omit) }}"
        run: "{{ plan.lease.run }}"
        takes_over: "{{ plan.lease.takes_over }}"
        procedure: "{{ procedure }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Run the pending hooks and check the gates
      ansible.builtin.include_tasks: first_gates.yml
