---
- name: Stop measuring
  when: not ansible_check_mode
  block:
    - name: Set one end for all probes
      ansible.builtin.set_fact:
        __measured_end: "{{ now().timestamp() + measured_tail | float }}"

    - name: Stop the probes
      quorum.kubeadm._drill_probe:
        state: absent
        name: client
        tail: "{{ [0, __measured_end - now().timestamp()] | max }}"
        directory: "{{ __measured_directory }}"
        redundant: "{{ measured_redundant }}"
        controller_time: "{{ now().timestamp() }}"
      delegate_to: "{{ item }}"
      become: true
      ignore_unreachable: true
      loop: "{{ measured_clients.keys() }}"
      register: measured_records
  rescue:
    # Ansible names no task where a host does not answer.
    - name: Warn that the measurement is incomplete
      ansible.builtin.debug:
        msg: "Availability was measured in part or not at all: \"{{ ansible_failed_task.name | default('Stop the probes') }}\" failed for the reason above"
  always:
    - name: Revoke the probes' credentials
      quorum.kubeadm._drill_access:
        state: absent
        namespace: "{{ __measured_namespace }}"
        existing_namespace: "{{ measured_namespace }}"
        services: true
      delegate_to: "{{ measured_serving }}"
      become: true
