---
- name: Initialise the control plane
  quorum.kubeadm.kubeadm_init:
    kubernetes_version: "{{ kubeadm_init_kubernetes_version | default(omit) }}"
    endpoint: "{{ kubeadm_init_endpoint | default(omit) }}"
    advertise_address: "{{ kubeadm_init_advertise_address }}"
    bind_port: "{{ kubeadm_init_bind_port }}"
    node_name: "{{ kubeadm_init_node_name }}"
    node_addresses: "{{ kubeadm_init_node_addresses }}"
    kubelet_extra_args: "{{ kubeadm_init_kubelet_extra_args }}"
    ignore_preflight_errors: "{{ kubeadm_init_ignore_preflight_errors }}"
    cri_socket: "{{ kubeadm_init_cri_socket }}"
    timeouts: "{{ kubeadm_init_timeouts }}"
    cluster_name: "{{ kubeadm_init_cluster_name }}"
    dns_domain: "{{ kubeadm_init_dns_domain }}"
    pod_subnets: "{{ kubeadm_init_pod_subnets }}"
    service_subnets: "{{ kubeadm_init_service_subnets }}"
    cert_sans: "{{ kubeadm_init_cert_sans }}"
    image_repository: "{{ kubeadm_init_image_repository }}"
    shutdown_delay: "{{ kubeadm_init_shutdown_delay }}"
    api_server_extra_args: "{{ kubeadm_init_api_server_extra_args }}"
    controller_manager_extra_args: "{{ kubeadm_init_controller_manager_extra_args }}"
    scheduler_extra_args: "{{ kubeadm_init_scheduler_extra_args }}"
    etcd_extra_args: "{{ kubeadm_init_etcd_extra_args }}"
    kubelet_config: "{{ kubeadm_init_kubelet_config }}"
    kube_proxy_config: "{{ kubeadm_init_kube_proxy_config }}"
    cluster_configuration: "{{ kubeadm_init_cluster_configuration }}"
    init_configuration: "{{ kubeadm_init_configuration }}"
    kubelet_configuration: "{{ kubeadm_init_kubelet_configuration }}"
    kube_proxy_configuration: "{{ kubeadm_init_kube_proxy_configuration }}"
    upload_certificates: "{{ kubeadm_init_upload_certificates }}"
    authorities: "{{ kubeadm_init_authorities }}"
    reset: "{{ kubeadm_init_reset }}"
    kubeconfig: "{{ (kubeadm_init_root_kubeconfig and not kubeadm_init_keep_kubeconfig) | ternary('/root/.kube/config', omit) }}"
  register: kubeadm_init_result

- name: Fetch the kubeconfig
  ansible.builtin.include_tasks: fetch.yml
  # A check of a node that is still to be initialised has nothing to fetch.
  when: kubeadm_init_fetch_kubeconfig_to | length > 0 and not (ansible_check_mode and kubeadm_init_result.state != 'control_plane')
