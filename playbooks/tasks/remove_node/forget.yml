---
- name: Remove the former control planes from /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: nodes
    entries: "{{ plan.nodes[inventory_hostname].hosts_entries }}"
  when: inventory_hostname in plan.nodes

- name: Update the endpoint
  ansible.builtin.include_tasks: ../endpoint/{{ plan.inputs.endpoint_type }}.yml
