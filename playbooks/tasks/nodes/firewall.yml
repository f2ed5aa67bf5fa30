---
- name: Allow traffic from the cluster's hosts
  ansible.builtin.include_role:
    name: quorum.kubeadm.firewall
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    firewall_kind: "{{ plan.inputs.firewall }}"
    firewall_openings: "{{ plan.firewall.openings[inventory_hostname] + further_openings | default([]) }}"
    firewall_peers: "{{ plan.firewall.peers }}"
    firewall_pods: "{{ plan.firewall.peers.pods }}"
    firewall_closes: "{{ plan.inputs.firewall_default == 'drop' }}"
    firewall_ssh_ports: "{{ plan.firewall.ssh_ports[inventory_hostname] }}"
    firewall_node: "{{ found.node }}"
    firewall_bundle_path: >-
      {{ (plan.nodes.get(inventory_hostname) or plan.etcd_hosts.get(inventory_hostname) or plan.proxies.get(inventory_hostname, {})).get('bundle_path', '') }}
