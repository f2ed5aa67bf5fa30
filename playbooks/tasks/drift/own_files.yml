---
# Apart from files.yml, since the source of such a file may need a vault password, and verify.yml runs without.
- name: Compare the control plane files with the inventory
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_files
    apply:
      check_mode: true
    rolespec_validate: false
  vars:
    # Past the plan, which holds no secret.
    control_plane_files_list: "{{ cluster_files }}"
  when: found.node is defined and found.node.state == 'control_plane' and cluster_files | default([], true) | length > 0
