---
argument_specs:
  main:
    short_description: Install kubelet, kubeadm and kubectl
    description:
      - Installs kubelet, kubeadm and kubectl in an exact version from packages, and holds them, or from a bundle, with its images.
    author: Quorum contributors
    options: &options
      kubernetes_version:
        description:
          - The exact version to install.
        type: str
        default: 1.37.2
      kubernetes_source:
        description:
          - Where Kubernetes comes from. Packages are upstream's, from its repository or a mirror.
          - A bundle is a directory on the controller, for nodes without a way out.
        type: str
        choices: [packages, bundle]
        default: packages
      kubernetes_repository_url:
        description:
          - The URL of the package repository up to, and without, deb or rpm. The text {minor} stands for the first two numbers of the version.
        type: str
        default: https://pkgs.k8s.io/core:/stable:/v{minor}
      kubernetes_repository_key_url:
        description:
          - The URL of the repository's key. When empty it is where upstream has it, below the repository.
        type: str
        default: ""
      kubernetes_repository_direct:
        description:
          - Whether dnf asks the repository without the HTTP proxy that it has for others. apt has such exceptions in its own configuration.
        type: bool
        default: false
      kubernetes_bundle_path:
        description:
          - The bundle's directory on the controller. It is needed when the source is a bundle.
        type: path
      kubernetes_control_plane:
        description:
          - Whether the node is to be a control plane. Its API server then leaves in order at a shutdown, and it gets the control plane's images of a
            bundle as well.
        type: bool
        default: false
      kubernetes_image_repository:
        description:
          - Where kubeadm will look for its images. When a bundle has none from there, a warning says that the node must be able to pull them.
        type: str
        default: registry.k8s.io
      kubernetes_cluster_configuration:
        description:
          - Fields of kubeadm's ClusterConfiguration. Where they name other images of etcd or CoreDNS, those are pulled before an upgrade.
        type: dict
        default: {}
      kubernetes_allow_version_change:
        description:
          - Whether a node that is part of a cluster may get another version. Otherwise that is refused, because upgrading a cluster wants an order.
          - Its kubelet is restarted with the new program.
        type: bool
        default: false
      kubernetes_node:
        description:
          - What the module quorum.kubeadm.node_info returned as node, where a play has asked it already. It is asked again when this is empty.
        type: dict
        default: {}
  prepare:
    short_description: Install the new kubeadm, and have its images there
    description:
      - Prepares a node that is part of a cluster for an upgrade. Its kubelet, and what runs on it, is not touched.
    author: Quorum contributors
    options: *options
