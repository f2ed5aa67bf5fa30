---
# bundle: the binaries of a bundle. repository: package containerd.io of Docker's repository or a mirror of it. distribution: the system's package.
containerd_source: repository

# The exact version to install and hold, such as 2.3.7. Empty: what the source has; a package that is installed then stays as it is.
containerd_version: ""
containerd_preferred_version: ""

# true: containerd that is installed stays as it is, and its configuration alone is written.
containerd_keep: false

# true, with containerd_keep: a change that needs a restart is not made, only registered as `containerd_configured`, for a play that goes node by node.
containerd_defer_restart: false

# Fields of config.toml in containerd's own words, over those of the role: {root: /srv/containerd}.
containerd_config: {}

# Up to the directory that has the distributions' names below it (debian, ubuntu, centos).
containerd_repository_url: https://download.docker.com/linux
# Empty: `gpg` in the distribution's directory, as Docker has it.
containerd_repository_key_url: ""

# true: dnf asks the repository without the HTTP proxy that it has for others. apt has such exceptions in its own configuration.
containerd_repository_direct: false

# The bundle's directory on the controller; needed with source bundle.
# containerd_bundle_path: /srv/bundle-1.37

# What holds a pod's namespaces; kubeadm's own choice is named by `kubeadm config images list`.
containerd_sandbox_image: registry.k8s.io/pause:3.10.2

# true: systemd manages the containers' cgroups, as kubeadm expects. false: cgroupfs.
containerd_systemd_cgroup: true

# true: do not lower OOM scores below containerd's own, for hosts that may not (containers without CAP_SYS_RESOURCE).
containerd_restrict_oom_score_adj: false

# Where to pull instead: [{registry: registry.k8s.io, endpoints: [{url: https://mirror.example.com/v2/k8s, override_path: true}]}].
containerd_registry_mirrors: []

# The HTTP proxy that images are pulled through, such as http://proxy.example.com:3128; the second one for https, the same when it is empty.
containerd_http_proxy: ""
containerd_https_proxy: ""
# What is asked directly all the same: names, domains such as .example.com, addresses and networks.
containerd_no_proxy: []

# What module node_info said about the host, where a play has asked already; it is asked here when this is empty.
containerd_node: {}
