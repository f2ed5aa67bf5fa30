---
- name: Forwarder | Run the role port_forwarder
  ansible.builtin.include_role:
    name: quorum.kubeadm.port_forwarder
    rolespec_validate: false
  vars:
    port_forwarder_ports: "{{ haproxy_forwarded_ports }}"
    port_forwarder_addresses: "{{ haproxy_forwarded_addresses }}"
    port_forwarder_exclusive: "{{ haproxy_forwarded_exclusive }}"
    port_forwarder_max_connections: "{{ haproxy_forwarded_max_connections }}"
    port_forwarder_bundle_path: "{{ haproxy_bundle_path }}"
    port_forwarder_node: "{{ haproxy_node }}"
