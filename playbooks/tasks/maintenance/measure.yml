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
    measured_urls: "{{ cluster_measure_urls | default([]) }}"
    # Only the failing check `shutdown` tells a load balancer that an API server will stop, and that server answers all other requests meanwhile. Our own
    # proxies are told before, so no request may get that far.
    measured_readyz: "{{ plan.endpoint.balanced | ternary('/readyz?exclude=shutdown', '/readyz') }}"
    __measure_control_planes: "{{ plan.nodes | dict2items | selectattr('value.control_plane') }}"
    measured_api_servers: "{{ dict(__measure_control_planes | map(attribute='key') | zip(__measure_control_planes | map(attribute='value.address'))) }}"
    # Only our own proxies are drained, and only if there is another API server. An endpoint that is being replaced may be someone else's.
    measured_keep_connections: "{{ plan.proxies | length > 0 and plan.backends | length > 1 and not plan.change_endpoint }}"
    measured_redundant: >-
      {{ plan.proxies | length > 1 and plan.backends | length > 2 and plan.etcd_hosts | default({}) | length not in [1, 2]
      and plan.left_behind.hosts | length == 0 and not plan.change_endpoint }}
    measured_away: "{{ wave_hosts | default([]) | difference([inventory_hostname]) }}"
  when: plan.inputs.measure and plan.clients | length > 0
