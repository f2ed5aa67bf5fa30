---
- name: Reset the host
  ansible.builtin.include_role:
    name: quorum.kubeadm.node_reset
    rolespec_validate: false
  vars:
    node_reset_pod_subnets: "{{ plan.inputs.pod_subnets }}"
    # Past the plan, which holds no secret. Only control planes got these files: elsewhere, one at such a path is somebody else's.
    node_reset_files: >-
      {{ cluster_files | default([], true) | map(attribute='path') if 'control_planes' in group_names or found.node.state == 'control_plane' else [] }}
    __node_reset_handed_over: "{{ inventory_hostname in plan.leaving }}"
    node_reset_packages: "{{ plan.words.remove_packages | default(false) | bool }}"

- name: Remove the firewall rules
  ansible.builtin.include_role:
    name: quorum.kubeadm.firewall
    rolespec_validate: false
  vars:
    firewall_kind: none
  when: found.node.firewall | length > 0
