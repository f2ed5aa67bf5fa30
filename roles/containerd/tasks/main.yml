---
- name: Gather facts about the node
  quorum.kubeadm.node_info:
  register: __containerd_found
  when: containerd_node | length == 0

- name: Install and configure containerd
  ansible.builtin.include_tasks:
    file: "{{ (containerd_source == 'bundle') | ternary('bundle', 'packages') }}.yml"

# containerd reads these at every pull: no restart.
- name: Configure the registry mirrors
  quorum.kubeadm.containerd_registries:
    registries: "{{ containerd_registry_mirrors }}"
  # Also where those of an earlier run are to go.
  when: (containerd_registry_mirrors + __containerd_node.containerd.registries) | length > 0
  register: __containerd_mirrored
