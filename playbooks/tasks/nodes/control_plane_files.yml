---
- name: Write the control plane files
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_files
    rolespec_validate: false
  vars:
    # Past the plan, which holds no secret.
    control_plane_files_list: "{{ node.files + cluster_files | default([], true) }}"
  # A control plane that serves gets what its API server reads by `reconfigure`, which puts the old files back where the new ones do not work.
  when: node.control_plane and node.step in ['init', 'join', 'rejoin'] and control_plane_files_list | length > 0

- name: Give the control plane its encryption keys
  ansible.builtin.include_tasks: encryption.yml
  vars:
    layout: "{{ node.encryption }}"
  when: node.control_plane and node.step in ['init', 'join', 'rejoin'] and node.encryption | length > 0
