---
- name: Wait until the evicted pods run on other nodes
  quorum.kubeadm.node_drain:
    node: "{{ visit.name }}"
    state: moved
    timeout: "{{ plan.inputs.drain_timeout }}"
  delegate_to: "{{ visit.serving }}"
  register: __visit_moved

- name: Mark the node as suspended
  quorum.kubeadm.node_drain:
    node: "{{ visit.name }}"
    state: suspended
    run: "{{ plan.lease.run }}"
  delegate_to: "{{ visit.serving }}"
  register: __visit_suspended
