---
# Sets up, updates or removes the forwarder of this host, or of `forwarder_host`.
- name: Configure the forwarded ports
  ansible.builtin.include_role:
    name: quorum.kubeadm.port_forwarder
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    __host: "{{ forwarder_host | default(inventory_hostname) }}"
    __outside_limit: "{{ elsewhere.results | default([]) | selectattr('item', 'eq', __host) }}"
    __facts: "{{ (__outside_limit[0] if __outside_limit else hostvars[__host].found).node if forwarder_host is defined else found.node }}"
    # An old virtual IP serves until change_endpoint removes it.
    __kept: "{{ old_virtual_ips | default(__facts.old_endpoint.virtual | default([])) }}"
    port_forwarder_ports: "{{ plan.forwarding.ports if plan.forwarding is defined and __host in plan.proxies else [] }}"
    port_forwarder_addresses: "{{ plan.inputs.forwarded_addresses or (plan.forwarding.addresses + __kept) | unique }}"
    port_forwarder_exclusive: "{{ plan.inputs.forwarded_addresses | length > 0 }}"
    port_forwarder_max_connections: "{{ plan.forwarding.max_connections }}"
    port_forwarder_bundle_path: "{{ plan.proxies[__host].bundle_path }}"
    port_forwarder_node: "{{ __facts }}"
