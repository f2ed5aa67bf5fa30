---
# Before an upgrade, on a node that is still in service: a repository that fails does so before the node is drained.
- name: Gather facts about the node
  quorum.kubeadm.node_info:
  register: __containerd_gathered
  when: containerd_node | length == 0

- name: Download the package of containerd
  ansible.builtin.include_tasks:
    file: "{{ (__containerd_node.system.packages == 'deb') | ternary('deb', 'rpm') }}.yml"
  vars:
    __containerd_found: "{{ __containerd_gathered }}"
    __containerd_downloads: true
  when: containerd_source != 'bundle' and not __containerd_stays
