---
# Before the Lease is taken and anything else changes. The firewall only lets more in than before.
- name: Open the firewall for both endpoints
  ansible.builtin.include_tasks: ../nodes/firewall.yml
  vars:
    further_openings: "{{ plan.change_endpoint.openings[inventory_hostname] }}"
  when: plan.inputs.firewall != 'none' and inventory_hostname in plan.firewall.openings

- name: Test VRRP
  ansible.builtin.import_tasks: ../nodes/network_test.yml
  vars:
    ways: []

- name: Connect to an API server through the load balancer
  quorum.kubeadm.tls_probe:
    host: "{{ plan.change_endpoint.hosts[inventory_hostname].target }}"
    port: "{{ plan.endpoint.port }}"
    # The certificates do not have the new name yet.
    server_name: kubernetes
    path: /version
    ca_certificate: "{{ plan.ca_certificate }}"
    wait: "{{ plan.inputs.balancer_wait }}"
    must_answer: false
  check_mode: false
  when: plan.endpoint.balanced and inventory_hostname in plan.nodes
  register: balanced

- name: Check that the load balancer leads to this cluster
  ansible.builtin.assert:
    that: balanced.verified
    fail_msg: >-
      {{ plan.change_endpoint.hosts[inventory_hostname].target }}, port {{ plan.endpoint.port }}, does not lead to an API server of this cluster:
      {{ balanced.error }}. Let the load balancer forward to port 6443 of the control planes, and run again.
    quiet: true
  when: balanced is not skipped
