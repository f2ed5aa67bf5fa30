---
# Follows pod_before.yml. `patience` is in seconds.
- name: Start a test pod after the change
  quorum.kubeadm._trial:
    trial_pod:
      node: "{{ node.name }}"
      image: "{{ node.sandbox_image }}"
      namespace: "{{ plan.inputs.probe_namespace }}"
      labels: "{{ plan.inputs.probe_labels }}"
      after_change: true
      timeout: "{{ patience | default(120) }}"
  delegate_to: "{{ serving }}"
  register: __visit_pod_after
