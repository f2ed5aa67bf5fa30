---
- name: Start measuring
  when: not ansible_check_mode
  block:
    - name: Create credentials for the probes
      quorum.kubeadm._drill_access:
        namespace: "{{ __measured_namespace }}"
        fallback: true
        existing_namespace: "{{ measured_namespace }}"
        services: true
        labels: "{{ measured_labels }}"
        seconds: "{{ measured_longest }}"
      delegate_to: "{{ measured_serving }}"
      become: true
      no_log: true
      register: __measured_access
      # no_log would hide the reason.
      failed_when: false

    - name: Warn that credentials or permissions are missing
      ansible.builtin.debug:
        msg: >-
          {{ 'Availability is not measured, because the probes could not run: ' ~ __measured_access.msg if __measured_access.token is not defined
          else 'Services are not observed, because the probes may not read EndpointSlices: ' ~ __measured_access.services_problem }}
      when: __measured_access.token is not defined or __measured_access.services_problem | length > 0

    - name: Start the probes
      quorum.kubeadm._drill_probe:
        name: client
        address: "{{ item.value }}"
        port: "{{ measured_endpoint_port }}"
        server_name: "{{ measured_endpoint_name }}"
        ca_certificate: "{{ measured_ca_certificate }}"
        token: "{{ __measured_access.token }}"
        namespace: "{{ __measured_access.namespace }}"
        labels: "{{ measured_labels }}"
        object: "{{ item.key | lower | regex_replace('[_:]+', '-') }}"
        rate: "{{ measured_rate }}"
        write_rate: "{{ measured_write_rate }}"
        api_servers: "{{ measured_api_servers }}"
        keep_connections: "{{ measured_keep_connections }}"
        readyz: "{{ measured_readyz }}"
        service_port: "{{ measured_service_port }}"
        services: true
        urls: "{{ measured_urls }}"
        seconds: "{{ measured_longest }}"
        directory: "{{ __measured_directory }}"
      delegate_to: "{{ item.key }}"
      become: true
      ignore_unreachable: true
      loop: "{{ measured_clients | dict2items }}"
      loop_control:
        label: "{{ item.key }}"
      when: __measured_access.token is defined
  rescue:
    # Never in the way of what it measures. Ansible names no task where a host does not answer.
    - name: Warn that the measurement is incomplete
      ansible.builtin.debug:
        msg: "Availability is measured in part or not at all: \"{{ ansible_failed_task.name | default('Start the probes') }}\" failed for the reason above"
