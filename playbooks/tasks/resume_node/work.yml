---
# First, so that a node that does not serve stays suspended.
- name: Wait until the node is ready
  quorum.kubeadm._visit:
    node_serving:
      node: "{{ visit.name }}"
      control_plane: "{{ visit.control_plane }}"
  register: __visit_serves

- name: Enable what the suspension has disabled
  quorum.kubeadm._visit:
    serving_units:
      enabled: true
      keepalived: "{{ visit.address | length > 0 }}"
  register: __visit_units

# The maintenance mark stays until the visit has returned the node.
- name: End the suspension
  quorum.kubeadm.node_drain:
    node: "{{ visit.name }}"
    state: resumed
  delegate_to: "{{ visit.serving }}"
  register: __visit_resumed
