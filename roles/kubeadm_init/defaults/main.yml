---
# Each input is described in meta/argument_specs.yml. Inputs without a sane default are listed commented out.
# kubeadm_init_kubernetes_version: 1.37.2
# kubeadm_init_endpoint: api.example.com:6443
kubeadm_init_advertise_address: ""
kubeadm_init_node_name: ""
kubeadm_init_node_addresses: []
kubeadm_init_kubelet_extra_args: []
kubeadm_init_ignore_preflight_errors: []
kubeadm_init_timeouts: {}
kubeadm_init_cert_sans: []
kubeadm_init_image_repository: ""
kubeadm_init_api_server_extra_args: []
kubeadm_init_controller_manager_extra_args: []
kubeadm_init_scheduler_extra_args: []
kubeadm_init_etcd_extra_args: []
kubeadm_init_kubelet_config: {}
kubeadm_init_kube_proxy_config: {}
kubeadm_init_cluster_configuration: {}
kubeadm_init_configuration: {}
kubeadm_init_kubelet_configuration: {}
kubeadm_init_kube_proxy_configuration: {}
kubeadm_init_upload_certificates: true
kubeadm_init_authorities: []
kubeadm_init_reset: false
kubeadm_init_root_kubeconfig: true
kubeadm_init_keep_kubeconfig: false
kubeadm_init_fetch_kubeconfig_to: ""
kubeadm_init_fetch_kubeconfig_server: ""

# These have a default only where the document does not decide. An empty value or 0 leaves the field to the document.
kubeadm_init_cri_socket: "{{ kubeadm_init_configuration.nodeRegistration.criSocket | default('unix:///run/containerd/containerd.sock') }}"
kubeadm_init_bind_port: "{{ 0 if kubeadm_init_configuration else 6443 }}"
kubeadm_init_cluster_name: "{{ '' if kubeadm_init_cluster_configuration else 'kubernetes' }}"
kubeadm_init_dns_domain: "{{ '' if kubeadm_init_cluster_configuration else 'cluster.local' }}"
kubeadm_init_pod_subnets: "{{ [] if kubeadm_init_cluster_configuration else ['10.244.0.0/16'] }}"
kubeadm_init_service_subnets: "{{ [] if kubeadm_init_cluster_configuration else ['10.96.0.0/12'] }}"
kubeadm_init_shutdown_delay: "{{ '' if kubeadm_init_cluster_configuration else '5s' }}"
