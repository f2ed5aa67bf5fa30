---
- name: Update kube-proxy and cluster-info
  quorum.kubeadm.endpoint_config_maps:
    server: "{{ change.server }}"
    change: "{{ change.id }}"

- name: Update kubeadm-config
  quorum.kubeadm.kubeadm_config_maps:
    cluster: "{{ change.documents.beside_old }}"
