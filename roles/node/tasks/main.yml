---
- name: Install the packages that a node needs
  ansible.builtin.include_tasks: install.yml
  when: node_packages | length > 0

# One task, since each costs a second and a half on six hosts of two cores.
- name: Configure /etc/hosts, kernel modules, kernel parameters and swap
  quorum.kubeadm.node_settings:
    hosts: "{{ node_hosts }}"
    kernel_modules: "{{ node_kernel_modules }}"
    sysctls: "{{ __node_sysctls[('br_netfilter' in node_kernel_modules) | ternary('bridged', 'plain')] | combine(node_sysctls) }}"
    minimum_sysctls: "{{ __node_minimum_sysctls }}"
    swap: "{{ node_swap }}"
    unmanaged_interfaces: "{{ __node_unmanaged_interfaces }}"
