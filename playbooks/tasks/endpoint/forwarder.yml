---
# Sets up, updates or removes the forwarder of this host, or of `forwarder_host`.
- name: Configure the forwarded ports
  ansible.builtin.include_role:
    name: quorum.kubeadm.haproxy
    tasks_from: forwarder
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    __host: "{{ forwarder_host | default(inventory_hostname) }}"
    __outside_limit: "{{ elsewhere.results | default([]) | selectattr('item', 'eq', __host) }}"
    __facts: "{{ (__outside_limit[0] if __outside_limit else hostvars[__host].found).node if forwarder_host is defined else found.node }}"
    # An old virtual IP serves until change_endpoint removes it.
    __kept: "{{ old_virtual_ips | default(__facts.old_endpoint.virtual | default([])) }}"
    haproxy_forwarded_ports: "{{ plan.forwarding.ports if plan.forwarding is defined and __host in plan.proxies else [] }}"
    haproxy_forwarded_addresses: "{{ plan.inputs.forwarded_addresses or (plan.forwarding.addresses + __kept) | unique }}"
    haproxy_forwarded_exclusive: "{{ plan.inputs.forwarded_addresses | length > 0 }}"
    haproxy_forwarded_max_connections: "{{ plan.forwarding.max_connections }}"
    haproxy_bundle_path: "{{ plan.proxies[__host].bundle_path }}"
    haproxy_node: "{{ __facts }}"
