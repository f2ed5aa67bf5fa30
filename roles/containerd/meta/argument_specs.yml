---
argument_specs:
  main:
    short_description: Install and configure containerd
    description:
      - Installs containerd from a bundle, a package repository or the distribution, configures it for the kubelet, and keeps it running.
    author: Quorum contributors
    options: &options
      containerd_source:
        description:
          - Where containerd comes from. A bundle is a directory on the controller, for nodes without internet access.
          - The repository is Docker's or a mirror of it. The distribution's package may be too old for a new Kubernetes; the role does not check its version.
        type: str
        choices: [bundle, repository, distribution]
        default: repository
      containerd_version:
        description:
          - The exact package version to install and hold. If empty, the available version is installed once and then not changed.
          - With a bundle it only selects the format of the configuration, which differs for containerd 1.
        type: str
        default: ""
      containerd_preferred_version:
        description: Without O(containerd_version), the version for a first installation from V(repository). If that lacks it, the newest is taken.
        type: str
        default: ""
        version_added: 0.25.0
      containerd_keep:
        description:
          - Whether to keep an installed containerd, from any source, and write only its configuration.
          - For a node that is in service.
        type: bool
        default: false
      containerd_defer_restart:
        description:
          - Whether, on a node that keeps its containerd, a change that needs a restart is only reported, in the variable C(containerd_configured).
          - A later play can then apply it to one node at a time.
        type: bool
        default: false
      containerd_config:
        description:
          - Fields of C(config.toml), with containerd's names. Tables are merged with the role's; other values replace the role's.
          - The role fails if C(root), C(state) or the snapshotter would change while containers run.
        type: dict
        default: {}
      containerd_repository_url:
        description: The URL of Docker's repository or a mirror of it, up to the directory that contains one directory for each distribution.
        type: str
        default: https://download.docker.com/linux
      containerd_repository_key_url:
        description: The URL of the repository's key. If empty, the file gpg in the distribution's directory, as in Docker's repository.
        type: str
        default: ""
      containerd_repository_direct:
        description: Whether DNF bypasses its HTTP proxy for the repository. APT has such exceptions in its own configuration.
        type: bool
        default: false
      containerd_bundle_path:
        description: The bundle's directory on the controller. Required if the source is a bundle. It may also have the distribution's package.
        type: path
      containerd_sandbox_image:
        description: The pod sandbox (pause) image. It should match kubeadm's, or the node loads both.
        type: str
        default: registry.k8s.io/pause:3.10.2
      containerd_systemd_cgroup:
        description: Whether to use the systemd cgroup driver, which kubeadm expects, instead of cgroupfs.
        type: bool
        default: true
      containerd_restrict_oom_score_adj:
        description: Whether to limit OOM score adjustments to containerd's own, for hosts that may not lower them.
        type: bool
        default: false
      containerd_registry_mirrors:
        description: Mirrors of image registries. The files of a registry that is removed from the list are deleted.
        type: list
        elements: dict
        default: []
        options:
          registry:
            description: The registry's name as in image references, with a port if it has one.
            type: str
            required: true
          server:
            description: The fallback if no endpoint has an image. By default, the registry itself.
            type: str
          endpoints:
            description: The mirrors, in the order in which they are tried.
            type: list
            elements: dict
            required: true
            options:
              url: {type: str, required: true, description: The endpoint's URL.}
              override_path: {type: bool, default: false, description: Whether the URL has the registry API's path in it already.}
              skip_verify: {type: bool, default: false, description: Whether to accept any certificate.}
              ca: {type: str, description: "The certificates of the CAs to trust besides the system's, PEM."}
              client_certificate: {type: str, no_log: true, description: "A client certificate with its key, PEM."}
              username: {type: str, description: The user name.}
              password: {type: str, no_log: true, description: The password or token.}
      containerd_http_proxy:
        description: The URL of the HTTP proxy for image pulls. Empty for none.
        type: str
        default: ""
        no_log: true
      containerd_https_proxy:
        description: The URL of the proxy for HTTPS registries. If empty, O(containerd_http_proxy).
        type: str
        default: ""
        no_log: true
      containerd_no_proxy:
        description: The hosts for which containerd bypasses the proxy, as names, domains such as C(.example.com), addresses and networks.
        type: list
        elements: str
        default: []
      containerd_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module.
        type: dict
        default: {}
  prepare:
    short_description: Download the package of containerd
    description:
      - Fetches the package lists and downloads the package that the entry point C(main) would install. Installs nothing, and does nothing with a bundle.
    author: Quorum contributors
    options: *options
