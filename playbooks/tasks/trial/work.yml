---
- name: Replace the control plane's components
  quorum.kubeadm.control_plane_trial:
    state: "{{ plan.trial.state }}"
    version: "{{ plan.trial.version }}"
  # Control planes that have just joined get here together.
  throttle: 1
  when: node.control_plane
  register: __visit_trial
