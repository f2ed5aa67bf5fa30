---
- name: Initialise the first control plane
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_init
    # The plan has checked what the role is given.
    rolespec_validate: false
  vars:
    kubeadm_init_cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    kubeadm_init_configuration: "{{ node.init_configuration }}"
    kubeadm_init_kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kubeadm_init_kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    kubeadm_init_fetch_kubeconfig_to: "{{ plan.inputs.fetch_kubeconfig_to }}"
    kubeadm_init_fetch_kubeconfig_server: "{{ plan.fetch_kubeconfig_server }}"
    kubeadm_init_keep_kubeconfig: "{{ plan.inputs.kubeadm_defaults and not plan.initialise }}"
    # Those who join get them with their credentials.
    kubeadm_init_upload_certificates: false
    kubeadm_init_authorities: "{{ query('quorum.kubeadm.own_authorities') if plan.initialise and plan.restore is none else [] }}"
    kubeadm_init_reset: "{{ node.reset }}"
  # A check of a restore has left what is there as it is.
  when: not (ansible_check_mode and plan.restore is not none)
