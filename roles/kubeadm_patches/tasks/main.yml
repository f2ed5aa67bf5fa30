---
- name: Write the patches
  quorum.kubeadm.config_files:
    files: "{{ kubeadm_patches_files }}"
    directories: ["{{ kubeadm_patches_directory }}"]
  register: kubeadm_patches_written

- name: Find obsolete patches
  ansible.builtin.find:
    paths: "{{ kubeadm_patches_directory }}"
    excludes: "{{ kubeadm_patches_files | map(attribute='path') | map('basename') | list }}"
  # In check mode a new node has no such directory yet.
  when: not ansible_check_mode or kubeadm_patches_files | length == 0
  register: kubeadm_patches_found

- name: Remove obsolete patches
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ kubeadm_patches_found.files | default([]) | map(attribute='path') }}"
  register: kubeadm_patches_removed

# Where a play ignores hosts that do not answer, kubeadm would go on with the old ones.
- name: Require that the patches are as described
  ansible.builtin.assert:
    that:
      - kubeadm_patches_written is not unreachable
      - kubeadm_patches_found is not unreachable
      - kubeadm_patches_removed is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its patches were written; run again."
    quiet: true
