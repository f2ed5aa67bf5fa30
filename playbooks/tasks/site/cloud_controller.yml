---
- name: Wait for the cloud controller manager
  quorum.kubeadm._node_object:
    wait_for_cloud_controller:
      nodes: "{{ plan.awaited }}"
      deleted_only: "{{ not __site_after_charts | default(false) and plan.cloud_controller.after == 'late_charts' }}"
      timeout: "{{ plan.inputs.pod_network_timeout }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: __site_cloud
