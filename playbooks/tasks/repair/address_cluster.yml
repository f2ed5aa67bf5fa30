---
- name: Update the nodes' names in /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: nodes
    entries: "{{ plan.nodes[inventory_hostname].hosts_entries }}"
  when: plan.nodes[inventory_hostname].hosts_entries | default([]) | length > 0
  register: __repair_address_hosts

# They are bound to the former address, or fail at every start, and a reload is safe in neither state. Their roles start them again.
- name: Stop the proxy of a host that has moved
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
  loop: "{{ ['keepalived', 'haproxy'] if plan.endpoint.floating else ['haproxy'] }}"
  when: inventory_hostname in plan.proxies and inventory_hostname in step.moves and node.address in step.moves[inventory_hostname].values()
  register: __repair_address_stopped

- name: Update the endpoint
  ansible.builtin.include_tasks: ../endpoint/{{ plan.inputs.endpoint_type }}.yml
  when: inventory_hostname in plan.unnamed or inventory_hostname in plan.proxies or inventory_hostname in plan.reporters

- name: Update the metrics exporter
  ansible.builtin.include_tasks: ../nodes/metrics.yml
  when: inventory_hostname in plan.metrics.addresses and found.node.exposes_metrics | default(false)

- name: Update the etcd member
  quorum.kubeadm._repair_host:
    node_address:
      stage: member
      moves: "{{ step.moves[inventory_hostname] }}"
      etcd_endpoints: "{{ step.etcd_endpoints }}"
  when: inventory_hostname in step.moves and node.runs_etcd
  register: __repair_address_member

- name: Give the API servers the addresses of the etcd hosts
  quorum.kubeadm._endpoint_change:
    api_server_flags:
      flags:
        etcd-servers: "{{ step.etcd_endpoints | join(',') }}"
  throttle: 1
  when: found.node.state == 'control_plane' and step.moves | select('in', plan.etcd_hosts) | length > 0
  register: __repair_address_servers

- name: Follow an endpoint that is the control plane's own address
  when: step.is_endpoint and inventory_hostname in plan.nodes
  block:
    - name: Update kube-proxy and cluster-info
      quorum.kubeadm._config_maps:
        endpoint_config_maps:
          server: https://{{ plan.endpoint.host_port }}
      when: inventory_hostname == plan.primary
      register: __repair_address_config_maps

    - name: Point the kubeconfigs at the new address
      quorum.kubeadm._endpoint_change:
        endpoint_kubeconfigs:
          server: https://{{ plan.endpoint.host_port }}
      register: __repair_address_kubeconfigs

- name: Update kubeadm-config and wait for the Nodes
  quorum.kubeadm._repair_host:
    node_address:
      stage: cluster
      moves: "{{ step.shared }}"
      nodes: "{{ step.nodes }}"
  delegate_to: "{{ plan.primary }}"
  when: inventory_hostname == step.moves | first
  register: __repair_address_cluster

- name: Restart kube-proxy and the pod network
  quorum.kubeadm._repair_host:
    node_address:
      stage: network
      moves: "{{ step.shared }}"
  when: inventory_hostname in plan.nodes and (inventory_hostname in step.moves or step.is_endpoint)
  register: __repair_address_network

# Only if its values have a new address: any other change of the release is left to `site`.
- name: Update the pod network's chart
  ansible.builtin.include_tasks: ../charts/releases.yml
  vars:
    charts_stage: apply
    charts_parts: [pod_network]
  when:
    - inventory_hostname == step.moves | first
    - step.moves.values() | map('dict2items') | flatten | selectattr('value', 'in', plan.charts.pod_network | to_json) | length > 0

- name: Finish the move
  quorum.kubeadm._repair_host:
    node_address:
      stage: finish
      moves: "{{ step.moves[inventory_hostname] }}"
  when: inventory_hostname in step.moves
  register: __repair_address_finished
