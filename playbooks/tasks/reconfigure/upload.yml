---
# `parts`: of what the cluster keeps for all nodes.
- name: Upload the configuration to the cluster
  quorum.kubeadm.kubeadm_upload:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ node.init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    parts: "{{ parts }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
  register: uploaded

- name: Require that the cluster keeps them
  ansible.builtin.assert:
    that: uploaded is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while the cluster's settings were written; run again."
    quiet: true
