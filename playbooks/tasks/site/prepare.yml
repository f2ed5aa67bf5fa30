---
# The plan has checked what the roles are given; their own check of it would be one more task on every host.
- name: Prepare the operating system
  ansible.builtin.import_role:
    name: quorum.kubeadm.node
    rolespec_validate: false
  vars:
    node_hosts: "{{ node.hosts_entries }}"
    node_packages: "{{ node.packages }}"
    node_bundle_path: "{{ node.bundle_path }}"
    node_facts: "{{ found.node }}"
    node_kernel_modules: "{{ node.modules_to_load }}"
    node_sysctls: "{{ node.sysctls }}"
    node_swap: "{{ node.inputs.swap }}"

- name: Install and configure containerd
  ansible.builtin.import_tasks: ../nodes/containerd.yml
  vars:
    # On members of the cluster; the next plays apply it.
    defer_restart: true
