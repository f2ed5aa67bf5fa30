---
# Each input is described in meta/argument_specs.yml. Inputs without a sane default are listed commented out.
# Inputs that set one field of a kubeadm document are empty or undefined here, because a default could contradict the document.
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
kubeadm_init_reset: false
kubeadm_init_root_kubeconfig: true
kubeadm_init_fetch_kubeconfig_to: ""
kubeadm_init_fetch_kubeconfig_server: ""
