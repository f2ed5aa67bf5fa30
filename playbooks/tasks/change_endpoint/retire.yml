---
- name: Stop the daemons of the old endpoint
  quorum.kubeadm.old_proxy:
    name: "{{ item.name }}"
    manifest: "{{ item.manifest }}"
  loop: "{{ own.retired }}"
  loop_control:
    label: "{{ item.name }}"

- name: Let HAProxy serve only the new endpoint
  ansible.builtin.include_tasks: ../endpoint/proxies.yml
  when: own.further_binds | length > 0

- name: Remove the old name from /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: "{{ own.entries.last }}"
  when: inventory_hostname in plan.nodes

- name: Remove the old names from kubeadm-config
  quorum.kubeadm.kubeadm_config_maps:
    cluster: "{{ change.documents.last }}"
  when: inventory_hostname == plan.primary

- name: Remove the old names from the API server's certificate
  quorum.kubeadm.api_server_certificate:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    absent: "{{ own.removed_names }}"
  when: own.removed_names | length > 0
  throttle: 1

- name: Close the firewall for the old endpoint
  ansible.builtin.include_tasks: ../nodes/firewall.yml
  when: plan.inputs.firewall != 'none'
