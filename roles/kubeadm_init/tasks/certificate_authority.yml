---
- name: Create the cluster CA
  quorum.kubeadm.kubeadm_init:
    phase: certificate_authority
    kubernetes_version: "{{ kubeadm_init_kubernetes_version | default(omit) }}"
    endpoint: "{{ kubeadm_init_endpoint | default(omit) }}"
    advertise_address: "{{ kubeadm_init_advertise_address }}"
    cri_socket: "{{ kubeadm_init_cri_socket }}"
    cluster_configuration: "{{ kubeadm_init_cluster_configuration }}"
    init_configuration: "{{ kubeadm_init_configuration }}"
    authorities: "{{ kubeadm_init_authorities }}"
    reset: "{{ kubeadm_init_reset }}"
  register: kubeadm_init_authority
