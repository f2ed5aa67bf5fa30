---
# `parts`: of what the cluster keeps for all nodes.
- name: Upload the configuration to the cluster
  quorum.kubeadm._kubeadm_phases:
    kubeadm_upload:
      cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
      parts: "{{ parts }}"
      timeout: "{{ plan.inputs.pod_network_timeout }}"
  register: __visit_uploaded
