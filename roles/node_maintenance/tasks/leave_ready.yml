---
- name: Leave | Wait until the node is ready
  quorum.kubeadm._visit:
    node_serving:
      node: "{{ node_maintenance_node }}"
      control_plane: "{{ node_maintenance_control_plane }}"
      version: "{{ node_maintenance_version }}"
      timeout: "{{ node_maintenance_timeout }}"
  become: true
  register: __node_maintenance_leave_serves
