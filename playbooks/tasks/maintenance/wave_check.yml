---
# On one host for all. Without QUORUM_KUBEADM_RUN, so that no later run waits for a gate of this one.
- name: Decide whether the run goes on
  any_errors_fatal: false
  block:
    - name: Wait until the gates hold
      quorum.kubeadm._waves:
        step: gates
        moment: "{{ wave_moment }}"
        hosts: "{{ wave_hosts if wave_moment in ['before', 'after'] else [] }}"
        completes: "{{ wave_completes | default(true) }}"
      delegate_to: "{{ planned.plan.primary }}"
      register: __wave_checked

    # Where every host of every play finds it.
    - name: Record the progress
      ansible.builtin.set_fact:
        __progress: "{{ __wave_checked.progress }}"
      delegate_to: localhost
      vars: &directory
        # Connection variables may use it, and the implicit localhost has none.
        inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
      delegate_facts: true
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        __progress:
          halted: >-
            {{ ansible_failed_result.reason | default(ansible_failed_result | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false))) }}
          is_clean: false
      delegate_to: localhost
      vars: *directory  # noqa: var-naming[read-only]
      delegate_facts: true
