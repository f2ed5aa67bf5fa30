---
# Only a node that starts a pod now can show by one that a change did harm. `serving` is a control plane.
- name: Start a test pod before the change
  quorum.kubeadm._trial:
    trial_pod:
      node: "{{ node.name }}"
      image: "{{ node.sandbox_image }}"
      namespace: "{{ plan.inputs.probe_namespace }}"
      labels: "{{ plan.inputs.probe_labels }}"
  delegate_to: "{{ serving }}"
  register: __visit_pod_before
