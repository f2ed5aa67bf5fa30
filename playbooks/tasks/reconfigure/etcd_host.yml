---
# `components`: those whose files are written.
- name: Apply the configuration to the etcd host
  quorum.kubeadm._kubeadm_host:
    kubeadm_reconfigure:
      cluster_configuration: "{{ node.cluster_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      patches: "{{ node.patches }}"
      etcd_only: true
      components: "{{ components }}"
  register: __visit_reconfigured
