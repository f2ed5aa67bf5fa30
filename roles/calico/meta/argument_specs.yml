---
argument_specs:
  main:
    short_description: Install Calico as the pod network
    description:
      - Sets the pod subnets, encapsulation, backend and image registry in upstream's C(calico.yaml), and applies it with kubectl on one control plane.
      - Then waits, with a timeout, for C(calico-node), C(calico-kube-controllers) and the nodes.
    author: [Quorum contributors]
    options:
      calico_version:
        description: The upstream release whose manifest is used if O(calico_manifest) is empty. If empty, 3.32.1, or the cluster's release if that is later.
        type: str
        default: ""
      calico_manifest:
        description: >-
          The location of C(calico.yaml), as a path on the controller or a URL that the controller can read. If empty, upstream's for O(calico_version).
        type: str
        default: ""
      calico_installed:
        description: Whether the cluster already runs this release. If so, a URL that cannot be read causes a warning, and Calico is not changed.
        type: bool
        default: false
      calico_pod_subnets:
        description: The pod subnets, one for each address family. If empty, Calico reads them from kubeadm's configuration.
        type: list
        elements: str
        default: []
      calico_encapsulation:
        description: The encapsulation of pod traffic between nodes. V(none) needs all nodes on one network segment, or routers that are their BGP peers.
        type: str
        choices: [vxlan, vxlan_cross_subnet, ipip, ipip_cross_subnet, none]
        default: vxlan
      calico_backend:
        description: >-
          The backend that creates routes between nodes. V(auto) is V(vxlan) for the VXLAN encapsulations and V(bird), which uses BGP, for the others.
        type: str
        choices: [auto, bird, vxlan, none]
        default: auto
      calico_image_registry:
        description: The prefix that replaces C(quay.io/calico) and C(docker.io/calico) in image names. Empty keeps upstream's.
        type: str
        default: ""
      calico_mtu:
        description: The MTU of tunnels and new pods. A change restarts C(calico-node). V(0) keeps the manifest's setting.
        type: int
        default: 0
      calico_address_detection:
        description: How a node detects its address, as Calico's C(IP_AUTODETECTION_METHOD). Empty keeps the manifest's setting.
        type: str
        default: kubernetes-internal-ip
      calico_kubernetes_version:
        description: The cluster's version. If given, the role warns if upstream does not test Calico with it.
        type: str
        default: ""
      calico_wait:
        description: Whether to wait for Calico's workloads and the nodes. Turn it off to change something first; C(calico_result.workloads) lists them.
        type: bool
        default: true
        version_added: 0.25.0
      calico_nodes:
        description: Names of the nodes that have to be Ready afterwards.
        type: list
        elements: str
        default: []
      calico_kubeconfig:
        description: Path of the kubeconfig on the target host.
        type: path
        default: /etc/kubernetes/admin.conf
      calico_edits:
        description: What becomes of fields that someone else has set to another value; see the option edits of the module apply_manifests.
        type: str
        choices: [overwrite, keep, defer]
        default: overwrite
        version_added: 0.14.0
      calico_timeout:
        description: Timeout in seconds for applying the manifest, and for a wait for Calico's workloads and the nodes that makes no progress.
        type: int
        default: 300
