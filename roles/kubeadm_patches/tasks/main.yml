---
- name: Write the patches
  quorum.kubeadm.config_files:
    files: "{{ kubeadm_patches_files }}"
    directories: ["{{ kubeadm_patches_directory }}"]
  register: kubeadm_patches_written

- name: List the patches
  ansible.builtin.find:
    paths: "{{ kubeadm_patches_directory }}"
  # In check mode a new node has no such directory yet.
  when: kubeadm_patches_node | length == 0 and (not ansible_check_mode or kubeadm_patches_files | length == 0)
  register: kubeadm_patches_found

- name: Remove obsolete patches
  ansible.builtin.file:
    path: "{{ kubeadm_patches_directory }}/{{ item }}"
    state: absent
  loop: >-
    {{ kubeadm_patches_node.patches | default(kubeadm_patches_found.files | default([]) | map(attribute='path') | map('basename'))
       | reject('in', kubeadm_patches_files | map(attribute='path') | map('basename')) }}
  register: kubeadm_patches_removed

# For a user's own play that ignores unreachable hosts.
- name: Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', 'kubeadm_patches_(written|found|removed)')
    fail_msg: "The connection to {{ inventory_hostname }} was lost while its patches were written; run again."
    quiet: true
