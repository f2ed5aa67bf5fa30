---
- name: Connect to the new endpoint
  quorum.kubeadm.tls_probe:
    host: "{{ own.target }}"
    port: "{{ plan.endpoint.port }}"
    server_name: "{{ plan.inputs.endpoint_name }}"
    ca_certificate: "{{ plan.ca_certificate }}"
    wait: 60
    must_answer: false
  register: reached

- name: Check that an API server has answered
  ansible.builtin.assert:
    # Where anonymous requests are turned off, a refusal is an answer too.
    that: reached.verified and reached.status in [200, 401, 403]
    fail_msg: >-
      {{ own.target }}, port {{ plan.endpoint.port }}, does not lead to a ready API server: {{ reached.error or 'it answers ' ~ reached.status }}. Check that
      firewalls let this port in. No node uses the new endpoint before all reach it.
    quiet: true

- name: Add the new name to /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: "{{ own.entries.before }}"
    refuse_own_names: true

- name: Measure the new endpoint from now on
  ansible.builtin.include_tasks: ../maintenance/measure.yml
  vars:
    step: resume
    serving: "{{ plan.primary }}"
    probed: "{{ change.probed.then }}"
    measured_restart: true
  when: change.probed.first != change.probed.then
