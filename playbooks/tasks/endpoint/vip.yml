---
# A virtual IP that keepalived moves, HAProxy behind it on every proxy, and the address under the endpoint's name on every node.
- name: Set the endpoint's name in /etc/hosts
  ansible.builtin.import_tasks: name.yml

- name: Set up HAProxy
  ansible.builtin.import_tasks: proxies.yml

# Before keepalived brings the addresses.
- name: Set up the forwarded ports
  ansible.builtin.include_tasks: forwarder.yml
  when: inventory_hostname in plan.proxies and plan.forwarding is defined and plan.restore is none

- name: Install and configure keepalived
  ansible.builtin.include_role:
    name: quorum.kubeadm.keepalived
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    __proxy: "{{ plan.proxies[inventory_hostname] }}"
    keepalived_vip: "{{ plan.inputs.endpoint_address }}"
    keepalived_second_vip: "{{ plan.inputs.endpoint_second_address }}"
    keepalived_further_addresses: "{{ plan.inputs.forwarded_addresses if plan.forwarding is defined else [] }}"
    keepalived_interface: "{{ __proxy.interface }}"
    keepalived_address: "{{ __proxy.address }}"
    keepalived_peers: "{{ __proxy.peers }}"
    keepalived_router_id: "{{ plan.vrrp.router_id }}"
    keepalived_priority: "{{ __proxy.priority }}"
    keepalived_advert_interval: "{{ plan.inputs.vrrp_advert_interval }}"
    keepalived_state_file: "{{ plan.vrrp.state_file }}"
    keepalived_bundle_path: "{{ __proxy.bundle_path }}"
    keepalived_node: "{{ found.node }}"
  when: inventory_hostname in plan.proxies

# The rules that hide the API stay until keepalived has dropped the addresses. And the return of a cluster does not depend on its applications' ports.
- name: Remove or restore the forwarded ports
  ansible.builtin.include_tasks:
    file: forwarder.yml
    apply:
      ignore_errors: "{{ plan.restore is not none }}"
  when: inventory_hostname in plan.proxies and ((plan.restore is not none) if plan.forwarding is defined else found.node.forwarder is defined)
