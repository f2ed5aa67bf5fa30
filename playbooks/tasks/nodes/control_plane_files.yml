---
- name: Write the control plane files
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_files
    rolespec_validate: false
  vars:
    control_plane_files_list: "{{ node.files + encryption_files + cluster_files | default([], true) }}"
    # Past the plan, which holds no secret.
    encryption_files: "{{ node.encryption | quorum.kubeadm.encryption_files(cluster_encryption_keys | default([], true)) }}"
  # A control plane that serves gets what its API server reads by `reconfigure`, which puts the old files back where the new ones do not work.
  when: node.control_plane and node.step in ['init', 'join', 'rejoin'] and control_plane_files_list | length > 0
