---
# On a client's host itself, which was rebooted, or not.
- name: Resume measuring from this host
  when: inventory_hostname in measured_clients and not ansible_check_mode
  block:
    - name: Create credentials for the probe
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

    - name: Warn that there are no credentials
      ansible.builtin.debug:
        msg: "Availability is not measured on {{ inventory_hostname }}, because the probes could not run: {{ __measured_access.msg }}"
      when: __measured_access.token is not defined

    - name: Start the probe if it is not running
      quorum.kubeadm._drill_probe:
        name: client
        continued: true
        restart: "{{ measured_restart }}"
        address: "{{ measured_clients[inventory_hostname] }}"
        port: "{{ measured_endpoint_port }}"
        server_name: "{{ measured_endpoint_name }}"
        ca_certificate: "{{ measured_ca_certificate }}"
        token: "{{ __measured_access.token }}"
        namespace: "{{ __measured_access.namespace }}"
        labels: "{{ measured_labels }}"
        object: "{{ inventory_hostname | lower | regex_replace('[_:]+', '-') }}"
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
      become: true
      when: __measured_access.token is defined
  rescue:
    - name: Warn that this host no longer measures
      ansible.builtin.debug:
        msg: "Availability is no longer measured on {{ inventory_hostname }}: {{ ansible_failed_task.name }}: {{ ansible_failed_result.msg }}"
