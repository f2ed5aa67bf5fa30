---
# First, so that the next run puts the node back if this one is killed.
- name: Enter | Mark the node as in maintenance
  quorum.kubeadm.node_drain:
    node: "{{ node_maintenance_node }}"
    state: entered
    run: "{{ node_maintenance_run }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  register: __node_maintenance_enter_marked

# Only the proxy with the virtual IP has connections to wait for.
- name: Enter | Drain the node's forwarded ports
  quorum.kubeadm._proxy_traffic:
    forwarded_node:
      name: "{{ node_maintenance_node }}"
      state: drained
      patience: "{{ node_maintenance_forwarded_patience }}"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ node_maintenance_forwarders }}"
  register: __node_maintenance_enter_forwarded
