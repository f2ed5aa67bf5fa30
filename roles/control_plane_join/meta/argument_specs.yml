---
argument_specs:
  main:
    short_description: Join an additional control plane to a cluster
    description:
      - Runs kubeadm join on the node, unless it is a control plane of the cluster already. After an interrupted join, resets the node and joins it again.
      - Installs a kubeconfig for root.
    options:
      control_plane_join_credentials:
        description: The credentials that the module join_credentials returned for control planes; its secrets are passed to kubeadm on standard input only.
        type: dict
        required: true
        options:
          endpoint: {type: str, required: true, description: "The cluster's endpoint, host and port."}
          token: {type: str, no_log: true, description: A bootstrap token; a node that is in the cluster already needs none.}
          ca_cert_hashes: {type: list, elements: str, required: true, description: The hashes of the cluster CA's public key.}
          certificate_key: {type: str, no_log: true, description: The key of the certificates that are stored in the cluster for control planes.}
          ca_files: {type: dict, description: Certificates that control planes share and kubeadm does not upload.}
          control_plane: {type: bool, description: Whether the credentials are valid for control planes.}
      control_plane_join_advertise_address:
        description: >-
          The address at which other control planes reach this node's API server and etcd member. If empty, kubeadm uses that of the default route. Sets
          C(controlPlane.localAPIEndpoint.advertiseAddress).
        type: str
        default: ""
      control_plane_join_bind_port:
        description: The port of this node's API server. If not set, 6443. Sets C(controlPlane.localAPIEndpoint.bindPort).
        type: int
      control_plane_join_node_name:
        description: The name of the Node object. If empty, kubeadm uses the host name. Sets C(nodeRegistration.name).
        type: str
        default: ""
      control_plane_join_node_addresses:
        description: The addresses that the kubelet reports, at most one per IP family. If empty, the kubelet chooses. Sets the flag C(node-ip).
        type: list
        elements: str
        default: []
      control_plane_join_kubelet_extra_args:
        description: Additional flags of this node's kubelet. Sets C(nodeRegistration.kubeletExtraArgs).
        type: list
        elements: dict
        default: []
        options:
          name: {type: str, required: true, description: The flag without its leading dashes.}
          value: {type: str, required: true, description: Its value.}
      control_plane_join_ignore_preflight_errors:
        description: Preflight checks whose errors kubeadm reports as warnings, such as V(Swap). Sets C(nodeRegistration.ignorePreflightErrors).
        type: list
        elements: str
        default: []
      control_plane_join_cri_socket:
        description: >-
          The socket of the container runtime. If not set, V(unix:///run/containerd/containerd.sock); if empty, kubeadm detects it. Sets
          C(nodeRegistration.criSocket).
        type: str
      control_plane_join_timeouts:
        description: kubeadm's timeouts, such as C(kubeletHealthCheck). Sets C(timeouts).
        type: dict
        default: {}
      control_plane_join_configuration:
        description:
          - Fields of kubeadm's JoinConfiguration (v1beta4), such as controlPlane.localAPIEndpoint and nodeRegistration.
          - The discovery section comes from the credentials. By default, nodeRegistration.imagePullPolicy is IfNotPresent.
          - timeouts.etcdAPICall, how long the node waits while other control planes join, is 5m0s by default.
        type: dict
        default: {}
      control_plane_join_ready_timeout:
        description: How many seconds to wait for the new API server to become ready.
        type: int
        default: 300
      control_plane_join_reset:
        description:
          - Whether to reset the node, including its CA, after an interrupted kubeadm init, so that it can join.
          - This deletes the node's etcd data, so no other node may belong to that CA. After an interrupted join the node is always reset.
        type: bool
        default: false
      control_plane_join_root_kubeconfig:
        description: Whether to install the admin kubeconfig as /root/.kube/config.
        type: bool
        default: true
