---
argument_specs:
  main:
    short_description: Initialise the first control plane of a cluster
    description:
      - Runs kubeadm init on the node, unless it is already a running control plane.
      - Installs a kubeconfig for root, and optionally copies it to the controller.
    options:
      kubeadm_init_kubernetes_version: &kubernetes_version
        description: The exact Kubernetes version, such as V(1.37.2). Required, here or in the ClusterConfiguration. Sets C(kubernetesVersion).
        type: str
      kubeadm_init_endpoint: &endpoint
        description: The host and port at which all nodes reach the control plane. Required, here or in the ClusterConfiguration. Sets C(controlPlaneEndpoint).
        type: str
      kubeadm_init_advertise_address: &advertise_address
        description: >-
          The address at which other control planes reach this node's API server and etcd member. If empty, kubeadm uses that of the default route. Sets
          C(localAPIEndpoint.advertiseAddress).
        type: str
        default: ""
      kubeadm_init_bind_port:
        description: The port of this node's API server. If not set, 6443. Sets C(localAPIEndpoint.bindPort).
        type: int
      kubeadm_init_node_name:
        description: The name of the Node object. If empty, kubeadm uses the host name. Sets C(nodeRegistration.name).
        type: str
        default: ""
      kubeadm_init_node_addresses:
        description: The addresses that the kubelet reports, at most one per IP family. If empty, the kubelet chooses. Sets the flag C(node-ip).
        type: list
        elements: str
        default: []
      kubeadm_init_kubelet_extra_args:
        description: Additional flags of this node's kubelet. Sets C(nodeRegistration.kubeletExtraArgs).
        type: list
        elements: dict
        default: []
        options: &flag
          name: {type: str, required: true, description: The flag without its leading dashes.}
          value: {type: str, required: true, description: Its value.}
      kubeadm_init_ignore_preflight_errors:
        description: Preflight checks whose errors kubeadm reports as warnings, such as V(Swap). Sets C(nodeRegistration.ignorePreflightErrors).
        type: list
        elements: str
        default: []
      kubeadm_init_cri_socket: &cri_socket
        description: >-
          The socket of the container runtime. If not set, V(unix:///run/containerd/containerd.sock); if empty, kubeadm detects it. Sets
          C(nodeRegistration.criSocket).
        type: str
      kubeadm_init_timeouts:
        description: kubeadm's timeouts, such as C(kubeletHealthCheck). Sets C(timeouts).
        type: dict
        default: {}
      kubeadm_init_cluster_name:
        description: The name of the cluster in kubeconfig files. If not set, V(kubernetes). Sets C(clusterName).
        type: str
      kubeadm_init_dns_domain:
        description: The DNS domain of Services. If not set, V(cluster.local). Sets C(networking.dnsDomain).
        type: str
      kubeadm_init_pod_subnets:
        description: >-
          The pod subnets, at most one per IP family. If not set, V(10.244.0.0/16) unless a ClusterConfiguration is given. Sets C(networking.podSubnet).
        type: list
        elements: str
      kubeadm_init_service_subnets:
        description: The Service subnets, at most one per IP family. If not set, V(10.96.0.0/12). Sets C(networking.serviceSubnet).
        type: list
        elements: str
      kubeadm_init_cert_sans:
        description: Additional names and addresses in the API servers' certificates. kubeadm adds the endpoint and each node's own. Sets C(apiServer.certSANs).
        type: list
        elements: str
        default: []
      kubeadm_init_image_repository:
        description: The registry of the control plane's images. If empty, kubeadm's default. Sets C(imageRepository).
        type: str
        default: ""
      kubeadm_init_shutdown_delay:
        description: >-
          How long a stopping API server keeps serving while C(/readyz) fails, so that load balancers stop using it first. If not set, V(5s) unless a
          ClusterConfiguration is given; if empty, no delay. Sets the flag C(shutdown-delay-duration).
        type: str
      kubeadm_init_api_server_extra_args:
        description: Additional flags of the API servers. Sets C(apiServer.extraArgs).
        type: list
        elements: dict
        default: []
        options: *flag
      kubeadm_init_controller_manager_extra_args:
        description: Additional flags of the controller managers. Sets C(controllerManager.extraArgs).
        type: list
        elements: dict
        default: []
        options: *flag
      kubeadm_init_scheduler_extra_args:
        description: Additional flags of the schedulers. Sets C(scheduler.extraArgs).
        type: list
        elements: dict
        default: []
        options: *flag
      kubeadm_init_etcd_extra_args:
        description: Additional flags of the etcd members. Sets C(etcd.local.extraArgs).
        type: list
        elements: dict
        default: []
        options: *flag
      kubeadm_init_kubelet_config:
        description: Fields of the KubeletConfiguration of all nodes.
        type: dict
        default: {}
      kubeadm_init_kube_proxy_config:
        description: Fields of the KubeProxyConfiguration.
        type: dict
        default: {}
      kubeadm_init_cluster_configuration: &cluster_configuration
        description: Fields of kubeadm's ClusterConfiguration (v1beta4).
        type: dict
        default: {}
      kubeadm_init_configuration: &init_configuration
        description:
          - Fields of kubeadm's InitConfiguration (v1beta4), such as localAPIEndpoint, nodeRegistration and timeouts.
          - By default, nodeRegistration.imagePullPolicy is IfNotPresent.
        type: dict
        default: {}
      kubeadm_init_kubelet_configuration:
        description: The same as O(kubeadm_init_kubelet_config); the two are merged.
        type: dict
        default: {}
      kubeadm_init_kube_proxy_configuration:
        description: The same as O(kubeadm_init_kube_proxy_config); the two are merged.
        type: dict
        default: {}
      kubeadm_init_upload_certificates:
        description: Whether to store the certificates that control planes share in the cluster, encrypted, for two hours.
        type: bool
        default: true
      kubeadm_init_authorities:
        description: Your own CAs, as the option authorities of the module kubeadm_init takes them. Keep their keys in a vault.
        type: list
        elements: dict
        default: []
      kubeadm_init_reset:
        description:
          - Whether to reset the node first after an interrupted kubeadm init, or a join to a cluster that no longer exists.
          - This deletes the node's etcd data, so no other node may belong to the cluster.
        type: bool
        default: false
      kubeadm_init_root_kubeconfig:
        description: Whether to install the admin kubeconfig as /root/.kube/config.
        type: bool
        default: true
      kubeadm_init_keep_kubeconfig:
        description: Whether root's kubeconfig belongs to someone else, as in a cluster that was built by hand. It is then never written.
        type: bool
        default: false
        version_added: 0.4.0
      kubeadm_init_fetch_kubeconfig_to:
        description: The path on the controller for a copy of the kubeconfig, mode 0600. If empty, none is fetched.
        type: str
        default: ""
      kubeadm_init_fetch_kubeconfig_server:
        description:
          - The host and port of the server in that copy, such as 203.0.113.7:6443.
          - If empty, the cluster's endpoint.
        type: str
        default: ""
  certificate_authority:
    short_description: Create the CA of a cluster
    description:
      - Creates only the cluster CA, if the node has none, so that proxies can trust it before an API server runs.
      - Registers its certificate and public key hash in kubeadm_init_authority (ca_certificate, ca_hash).
    options:
      kubeadm_init_kubernetes_version: *kubernetes_version
      kubeadm_init_endpoint: *endpoint
      kubeadm_init_advertise_address: *advertise_address
      kubeadm_init_cri_socket: *cri_socket
      kubeadm_init_cluster_configuration: *cluster_configuration
      kubeadm_init_configuration: *init_configuration
      kubeadm_init_authorities:
        description: Your own CAs, as the option authorities of the module kubeadm_init takes them. Keep their keys in a vault.
        type: list
        elements: dict
        default: []
      kubeadm_init_reset:
        description:
          - Whether to reset a node that has a CA without its key, left by a join to a cluster that no longer exists, and create a new CA.
        type: bool
        default: false
