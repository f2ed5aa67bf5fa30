---
- name: Write the kubeadm patches
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_patches
    rolespec_validate: false
  vars:
    kubeadm_patches_files: "{{ node.patches }}"
    kubeadm_patches_node: {patches: "{{ found.node.patches }}"}
  # Also where those of an earlier run are to go.
  when: (node.patches + found.node.patches) | length > 0 and inventory_hostname in plan.nodes
