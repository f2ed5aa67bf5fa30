---
# With the Lease, and before anything else changes. Pending hooks come first, since a gate may depend on them.
- name: Run a hook that an earlier run has left pending
  when: inventory_hostname in planned.rules.pending
  any_errors_fatal: false
  environment:
    # As in visit.yml.
    QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
  block:
    - name: Run the pending hook
      ansible.builtin.include_tasks: visit_after_return.yml
  rescue:
    # Ansible sets neither variable when an include fails to load.
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: >-
          {{ ansible_failed_task.name | default('Load a role or task file') or ansible_failed_task.action }}:
          {{ ansible_failed_result | default({}) | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false)) }}

- name: Apply the rules at the start
  ansible.builtin.include_tasks: wave_check.yml
  vars:
    wave_moment: locked
  when: inventory_hostname == ansible_play_hosts | first and planned.rules.pending | quorum.kubeadm._failed_visits(hostvars) | length == 0

- name: End the run after a failure
  ansible.builtin.import_tasks: not_started.yml
  run_once: true
  vars:
    __first_failures: "{{ planned.rules.pending | quorum.kubeadm._failed_visits(hostvars) }}"
  when: __first_failures | length > 0 and not hostvars.localhost.__progress.is_clean
