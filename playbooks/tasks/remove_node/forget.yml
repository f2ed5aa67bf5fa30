---
- name: Forget the names of control planes that are gone
  quorum.kubeadm.hosts_entries:
    owner: nodes
    entries: "{{ plan.nodes[inventory_hostname].hosts_entries }}"
  when: inventory_hostname in plan.nodes

- name: Bring up the endpoint without them
  ansible.builtin.include_tasks: ../endpoint/{{ plan.inputs.endpoint_type }}.yml
