---
- name: Set the labels and taints of new nodes
  # With most of them they have registered; the others only an administrator may set, and an annotation remembers them all.
  quorum.kubeadm.node_marks:
    node: "{{ plan.nodes[inventory_hostname].name }}"
    labels: "{{ plan.nodes[inventory_hostname].inputs.node_labels }}"
    taints: "{{ plan.nodes[inventory_hostname].inputs.node_taints }}"
    ours: "{{ plan.nodes[inventory_hostname].marks }}"
  delegate_to: "{{ plan.primary }}"
  when: inventory_hostname in plan.marked and not ansible_check_mode
  register: marked
  # A kubelet registers a moment after kubeadm has ended.
  until: marked is succeeded
  retries: 10
  delay: 1
