---
- name: Validate the role's variables
  ansible.builtin.assert:
    that:
      - balancer_test_host | length == 0 or balancer_test_host in balancer_test_backends | map(attribute='name')
      - balancer_test_listen or balancer_test_ca_certificate | length > 0
    fail_msg: >-
      balancer_test_host must be the name of one of balancer_test_backends, or empty;
      balancer_test_ca_certificate is required if balancer_test_listen is false.
    quiet: true

- name: Connect through the load balancer
  # A backend that cannot listen would be told as one that the load balancer does not reach.
  any_errors_fatal: true
  block:
    - name: Run a temporary listener on the API server's port
      quorum.kubeadm._balancer_listener:
        name: "{{ balancer_test_host }}"
        port: "{{ balancer_test_backend_port }}"
        health_port: "{{ __balancer_test_health_port if balancer_test_check in ['auto', 'reporter'] else 0 }}"
        lifetime: "{{ __balancer_test_lifetime }}"
      when: balancer_test_listen and balancer_test_host | length > 0
      register: __balancer_test_opened
      # Gone again before the role ends.
      changed_when: false

    - name: Connect until every backend has answered
      quorum.kubeadm._network_probe:
        balancer_probe:
          name: "{{ balancer_test_name }}"
          addresses: "{{ balancer_test_addresses }}"
          port: "{{ balancer_test_port }}"
          backends: "{{ balancer_test_backends }}"
          host: "{{ balancer_test_host }}"
          ca_certificate: "{{ '' if balancer_test_listen else balancer_test_ca_certificate }}"
          wait: "{{ balancer_test_wait }}"
      when: __balancer_test_connects
      register: __balancer_test_probed

    - name: Measure how long the load balancer takes to notice a failure
      ansible.builtin.include_tasks: notice.yml
      when: balancer_test_check | length > 0 and balancer_test_listen and __balancer_test_connects
  always:
    - name: Stop the temporary listener
      quorum.kubeadm._balancer_listener:
        state: absent
      when: balancer_test_listen and balancer_test_host | length > 0
      register: __balancer_test_closed
      changed_when: false

- name: Evaluate the load balancer test
  quorum.kubeadm._verdict:
    step: balancer
    name: "{{ balancer_test_name }}"
    port: "{{ balancer_test_port }}"
    backends: "{{ balancer_test_backends }}"
    backend_port: "{{ balancer_test_backend_port }}"
    subject: "{{ balancer_test_subject }}"
    listening: "{{ balancer_test_listen }}"
    needs_hairpin: "{{ balancer_test_needs_hairpin }}"
    check: "{{ balancer_test_check }}"
    noticed: "{{ __balancer_test_noticed | default({}) }}"
    on_failure: "{{ balancer_test_on_failure }}"
    hosts: "{{ ansible_play_hosts }}"
    opened_variable: __balancer_test_opened
    probed_variable: __balancer_test_probed
    closed_variable: __balancer_test_closed
  run_once: true
  register: balancer_test_result
