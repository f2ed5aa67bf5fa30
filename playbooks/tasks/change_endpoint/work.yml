---
# One node moves to the new endpoint.
- name: Restart the API server with the shutdown flags
  quorum.kubeadm._endpoint_change:
    api_server_flags:
      flags: "{{ plan.change_endpoint.hosts[inventory_hostname].flags }}"
  when: plan.change_endpoint.hosts[inventory_hostname].flags | length > 0
  register: __visit_restarted

- name: Record for how long the API server was away
  ansible.builtin.set_fact:
    api_server_away: "{{ __visit_restarted.seconds | default(0) }}"

- name: Point the endpoint's name at the new address
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: "{{ plan.change_endpoint.hosts[inventory_hostname].entries.visited }}"
    refuse_own_names: true
  register: __visit_named

- name: Point the kubeconfigs at the new endpoint
  quorum.kubeadm._endpoint_change:
    endpoint_kubeconfigs:
      server: "{{ plan.change_endpoint.server }}"
      old_peers: "{{ plan.change_endpoint.hosts[inventory_hostname].old_peers }}"
  register: __visit_pointed
