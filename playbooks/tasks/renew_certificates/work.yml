---
# One node gets new certificates, and its components use them.
- name: Renew the node's certificates
  quorum.kubeadm.kubeadm_certificates:
    renew: "{{ plan.words.renew_all | default(false) | bool | ternary('all', 'due') }}"
    cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
  register: __visit_renewed

- name: Restart the control plane components
  quorum.kubeadm.static_pods:
    keep_quorum: true
  when: node.control_plane
  register: __visit_restarted
