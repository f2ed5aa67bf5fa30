---
# What a procedure costs those who use the cluster meanwhile, measured from two of its nodes. `step` is the entry point of the role.
# `probed` is another endpoint than the plan's: its `name`, its `port`, and its `addresses` by host.
- name: Measure availability
  ansible.builtin.include_role:
    name: quorum.kubeadm.measured
    tasks_from: "{{ step }}"
    rolespec_validate: false
  vars:
    measured_serving: "{{ serving }}"
    measured_clients: "{{ dict(plan.clients | zip(plan.clients | map('extract', probed.addresses | default(plan.clients)))) }}"
    measured_endpoint_name: "{{ probed.name | default(plan.inputs.endpoint_name) }}"
    measured_endpoint_port: "{{ probed.port | default(plan.endpoint.port) }}"
    measured_ca_certificate: "{{ plan.ca_certificate }}"
    measured_namespace: "{{ plan.inputs.probe_namespace }}"
    measured_labels: "{{ plan.inputs.probe_labels }}"
    # Only the failing check `shutdown` tells a load balancer that an API server will stop, and that server answers all other requests meanwhile. Our own
    # proxies are told before, so no request may get that far.
    measured_readyz: "{{ plan.endpoint.balanced | ternary('/readyz?exclude=shutdown', '/readyz') }}"
  when: plan.inputs.measure and plan.clients | length > 0
