---
- name: Start measuring
  when: not ansible_check_mode
  block:
    - name: Create credentials for the probes
      quorum.kubeadm.drill_access:
        namespace: "{{ __measured_namespace }}"
        seconds: "{{ measured_longest }}"
      delegate_to: "{{ measured_serving }}"
      become: true
      no_log: true
      register: __measured_access

    - name: Start the probes
      quorum.kubeadm.drill_probe:
        name: client
        address: "{{ item.value }}"
        port: "{{ measured_endpoint_port }}"
        server_name: "{{ measured_endpoint_name }}"
        ca_certificate: "{{ measured_ca_certificate }}"
        token: "{{ __measured_access.token }}"
        namespace: "{{ __measured_namespace }}"
        object: "{{ item.key | lower | regex_replace('[_:]+', '-') }}"
        rate: "{{ measured_rate }}"
        write_rate: "{{ measured_write_rate }}"
        readyz: "{{ measured_readyz }}"
        service_port: "{{ measured_service_port }}"
        seconds: "{{ measured_longest }}"
        directory: "{{ __measured_directory }}"
      delegate_to: "{{ item.key }}"
      become: true
      ignore_unreachable: true
      loop: "{{ measured_clients | dict2items }}"
      loop_control:
        label: "{{ item.key }}"
  rescue:
    # Never in the way of what it measures. Ansible names no task where a host does not answer.
    - name: Warn that the measurement is incomplete
      ansible.builtin.debug:
        msg: "Availability is measured in part or not at all: \"{{ ansible_failed_task.name | default('Start the probes') }}\" failed for the reason above"
