---
# The exact version, such as 1.37.2.
kubernetes_version: 1.37.2

# packages: upstream's repository or a mirror of it. bundle: the binaries and images of a bundle.
kubernetes_source: packages

# Up to, and without, `deb` or `rpm`; {minor} stands for the version's first two numbers.
kubernetes_repository_url: https://pkgs.k8s.io/core:/stable:/v{minor}
# Empty: where upstream has it, deb/Release.key or rpm/repodata/repomd.xml.key below the above.
kubernetes_repository_key_url: ""

# true: dnf asks the repository without the HTTP proxy that it has for others. apt has such exceptions in its own configuration.
kubernetes_repository_direct: false

# The bundle's directory on the controller; needed with source bundle.
# kubernetes_bundle_path: /srv/bundle-1.37

# Whether to load the control plane's images from a bundle too.
kubernetes_control_plane: false
kubernetes_etcd_only: false

# Where kubeadm will be told to look for its images; with a bundle this is only compared and reported.
kubernetes_image_repository: registry.k8s.io

# Fields of kubeadm's ClusterConfiguration, where etcd or CoreDNS have images of their own.
kubernetes_cluster_configuration: {}

# Whether a node that is part of a cluster may get another version here. Upgrading wants an order that a role for one node cannot keep.
kubernetes_allow_version_change: false

# Whether the entry point prepare has run for this version, whose work is then not repeated.
kubernetes_prepared: false

# Whether someone else has installed the programs and the kubelet's unit. They are used where they are; only an upgrade from a bundle replaces the programs.
kubernetes_existing: false

# The socket of a container runtime that pulls images through crictl, such as CRI-O. Empty: containerd pulls them through ctr.
kubernetes_cri_socket: ""

# What module node_info said about the node, where a play has asked already; it is asked here when this is empty.
kubernetes_node: {}
