---
- name: Set the endpoint's name in /etc/hosts
  ansible.builtin.include_role:
    name: quorum.kubeadm.endpoint
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    endpoint_name: "{{ plan.inputs.endpoint_name }}"
    endpoint_address: "{{ plan.nodes[inventory_hostname].endpoint_address }}"
  when: inventory_hostname in plan.unnamed
