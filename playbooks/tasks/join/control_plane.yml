---
- name: Wait for the load balancer
  ansible.builtin.import_tasks: wait_for_balancer.yml

- name: Join as a control plane
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_join
  vars:
    control_plane_join_credentials: "{{ minted.credentials }}"
    control_plane_join_configuration: "{{ node.join_configuration }}"
    control_plane_join_reset: "{{ node.reset }}"

- name: Point the endpoint's name at the local API server
  ansible.builtin.include_role:
    name: quorum.kubeadm.endpoint
  vars:
    endpoint_name: "{{ plan.inputs.endpoint_name }}"
    endpoint_address: "{{ node.endpoint_address_joined }}"
  when: node.endpoint_address != node.endpoint_address_joined

- name: Put the control plane on trial like the others
  ansible.builtin.include_tasks: ../trial/join.yml
  when: "'trial' in plan and not ansible_check_mode"
