---
- name: Register the node again
  quorum.kubeadm._kubeadm_phases:
    node_registration:
      configuration: "{{ node.init_configuration }}"

- name: Set the node's labels and taints
  quorum.kubeadm.node_marks:
    node: "{{ node.name }}"
    labels: "{{ node.inputs.node_labels }}"
    taints: "{{ node.inputs.node_taints }}"
    ours: "{{ node.marks }}"
  delegate_to: "{{ plan.primary }}"
  when: node.marks | length > 0

- name: Wait for the cloud controller manager
  quorum.kubeadm._node_object:
    wait_for_cloud_controller:
      nodes: ["{{ node.name }}"]
      timeout: "{{ plan.inputs.pod_network_timeout }}"
  delegate_to: "{{ plan.primary }}"
