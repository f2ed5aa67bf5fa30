---
argument_specs:
  main:
    short_description: Install kubelet, kubeadm and kubectl
    description:
      - Installs an exact version of kubelet, kubeadm and kubectl, either from packages, which it holds, or from a bundle, together with its images.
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
          - A bundle is a directory on the controller, for nodes without internet access.
        type: str
        choices: [packages, bundle]
        default: packages
      kubernetes_repository_url:
        description: The URL of the package repository, without the final deb or rpm. The text {minor} is replaced by the first two numbers of the version.
        type: str
        default: https://pkgs.k8s.io/core:/stable:/v{minor}
      kubernetes_repository_key_url:
        description: The URL of the repository's key. If empty, upstream's location below the repository.
        type: str
        default: ""
      kubernetes_repository_direct:
        description: Whether DNF bypasses its HTTP proxy for the repository. APT has such exceptions in its own configuration.
        type: bool
        default: false
      kubernetes_bundle_path:
        description: The bundle's directory on the controller. Required if the source is a bundle.
        type: path
      kubernetes_control_plane:
        description: Whether the node is a control plane. If so, its API server stops gracefully at shutdown, and it also gets a bundle's control plane images.
        type: bool
        default: false
      kubernetes_etcd_only:
        description: Whether the host is a dedicated etcd host. If so, it also gets etcd's image.
        type: bool
        default: false
        version_added: 0.6.0
      kubernetes_image_repository:
        description: The repository of kubeadm's images. If a bundle has no images from it, the role warns that the node must be able to pull them.
        type: str
        default: registry.k8s.io
      kubernetes_cluster_configuration:
        description:
          - Fields of kubeadm's ClusterConfiguration. Where they name other images of etcd or CoreDNS, those are pulled before an upgrade.
        type: dict
        default: {}
      kubernetes_prepared:
        description: Whether the entry point prepare has run for this version, so that the bundle's crictl is installed already.
        type: bool
        default: false
      kubernetes_allow_version_change:
        description:
          - Whether a cluster member may get another version. Otherwise the role refuses, because a cluster must be upgraded in a specific order.
          - The kubelet is restarted with the new version.
        type: bool
        default: false
      kubernetes_existing:
        description:
          - Whether someone else has installed the programs and the kubelet's unit. The role then installs no package, unit or CNI plugin.
          - An upgrade from a bundle replaces the programs where they are, and keeps the old ones in /var/lib/quorum.kubeadm-programs.
        type: bool
        default: false
        version_added: 0.4.0
      kubernetes_cri_socket:
        description: The socket of a container runtime that pulls images through crictl, such as CRI-O. If empty, containerd pulls them through ctr.
        type: str
        default: ""
        version_added: 0.4.0
      kubernetes_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module.
        type: dict
        default: {}
  prepare:
    short_description: Install the new kubeadm and its images
    description:
      - Prepares a cluster member for an upgrade. Does not change its kubelet or its pods.
    author: Quorum contributors
    options: *options
