---
# A connection to an address that has vanished hangs for 45 seconds, and an operator would lose its Lease.
- name: Make pods reconnect to the new endpoint
  quorum.kubeadm._endpoint_change:
    old_endpoint:
      state: disconnected
      peers: "{{ change.hosts[plan.primary].old_peers }}"
  when: plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'move_api') | length > 0

- name: Stop the daemons of the old endpoint
  quorum.kubeadm._endpoint_change:
    old_proxy:
      name: "{{ item.name }}"
      manifest: "{{ item.manifest }}"
  loop: "{{ own.retired }}"
  loop_control:
    label: "{{ item.name }}"

- name: Let HAProxy serve only the new endpoint
  ansible.builtin.include_tasks: ../endpoint/proxies.yml
  when: own.further_binds | length > 0

- name: Stop forwarding ports at the old endpoint
  ansible.builtin.include_tasks: ../endpoint/forwarder.yml
  vars:
    old_virtual_ips: []
  when: found.node.forwarder is defined or (plan.forwarding is defined and inventory_hostname in plan.proxies)

- name: Remove the old name from /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: "{{ own.entries.last }}"
  when: inventory_hostname in plan.nodes

- name: Remove the old names from kubeadm-config
  quorum.kubeadm._config_maps:
    kubeadm_config_maps:
      cluster: "{{ change.documents.last }}"
  when: inventory_hostname == plan.primary

# As in certificates.yml.
- name: Remove the old names from the API servers' certificates, one at a time
  quorum.kubeadm._endpoint_change:
    api_server_certificate:
      cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      init_configuration: "{{ plan.nodes[item].init_configuration }}"
      absent: "{{ change.hosts[item].removed_names }}"
  delegate_to: "{{ item }}"
  loop: "{{ change.hosts | dict2items | selectattr('value.removed_names') | map(attribute='key') }}"
  loop_control:
    break_when: __names_removed is failed or __names_removed is unreachable
  register: __names_removed
  when: inventory_hostname == change.stages.retire | first

- name: Close the firewall for the old endpoint
  ansible.builtin.include_tasks: ../nodes/firewall.yml
  when: plan.inputs.firewall != 'none'
