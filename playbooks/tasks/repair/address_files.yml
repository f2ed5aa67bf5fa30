---
- name: Let the new addresses through the firewall
  ansible.builtin.include_tasks: ../nodes/firewall.yml
  when: plan.inputs.firewall != 'none' and inventory_hostname in plan.firewall.openings

- name: Put the new address into the host's files
  quorum.kubeadm._repair_host:
    node_address:
      stage: files
      moves: "{{ step.moves[inventory_hostname] }}"
      etcd_endpoints: "{{ step.etcd_endpoints if node.runs_etcd else [] }}"
      cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
      init_configuration: "{{ node.init_configuration }}"
  when: inventory_hostname in step.moves
  register: __repair_address_files
