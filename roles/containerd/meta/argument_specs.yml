---
argument_specs:
  main:
    short_description: Install and run containerd
    description:
      - Installs containerd from a bundle, a package repository or the distribution, configures it for the kubelet, and keeps it running.
    author: Quorum contributors
    options:
      containerd_source:
        description:
          - Where containerd comes from. A bundle is a directory on the controller, for nodes without a way out.
          - The repository is Docker's or a mirror of it. The distribution's package may be too old for a new Kubernetes, and its version is not checked here.
        type: str
        choices: [bundle, repository, distribution]
        default: repository
      containerd_version:
        description:
          - The exact version to install from packages, and to hold. When empty, whatever the source has is installed once and then left alone.
          - With a bundle it only tells the form of the configuration, which is another one for containerd 1.
        type: str
        default: ""
      containerd_keep:
        description:
          - Whether a containerd that is installed stays as it is, from whatever source, and its configuration alone is written.
          - For a node that is not out of service.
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
          - Fields of C(config.toml) in containerd's own words. Tables merge with those of the role, other values replace.
          - The role fails if C(root), C(state) or the snapshotter would change under running containers.
        type: dict
        default: {}
      containerd_repository_url:
        description:
          - The URL of Docker's repository or a mirror of it, up to the directory that has the distributions' names below it.
        type: str
        default: https://download.docker.com/linux
      containerd_repository_key_url:
        description:
          - The URL of the repository's key. When empty it is the file gpg in the distribution's directory, as Docker has it.
        type: str
        default: ""
      containerd_repository_direct:
        description:
          - Whether dnf asks the repository without the HTTP proxy that it has for others. apt has such exceptions in its own configuration.
        type: bool
        default: false
      containerd_bundle_path:
        description:
          - The bundle's directory on the controller. It is needed when the source is a bundle.
        type: path
      containerd_sandbox_image:
        description:
          - The image that holds the namespaces of a pod. It should be the one kubeadm names, or it is loaded twice.
        type: str
        default: registry.k8s.io/pause:3.10.2
      containerd_systemd_cgroup:
        description:
          - Whether systemd manages the cgroups of containers, which is what kubeadm expects, or containerd does it by itself.
        type: bool
        default: true
      containerd_restrict_oom_score_adj:
        description:
          - Whether to keep from lowering OOM scores below containerd's own, for hosts that are not allowed to.
        type: bool
        default: false
      containerd_registry_mirrors:
        description:
          - Where to pull images of a registry instead. The files of a registry that is taken from the list are removed.
        type: list
        elements: dict
        default: []
        options:
          registry:
            description:
              - The registry's name as it stands in image references, with a port if there is one.
            type: str
            required: true
          server:
            description:
              - Where to ask when no endpoint has an image. The registry itself when it is not given.
            type: str
          endpoints:
            description:
              - Where to ask, in this order.
            type: list
            elements: dict
            required: true
            options:
              url: {type: str, required: true, description: The endpoint's URL.}
              override_path: {type: bool, default: false, description: Whether the URL has the registry API's path in it already.}
              skip_verify: {type: bool, default: false, description: Whether to accept any certificate.}
              ca: {type: str, description: "The certificates of the CAs to trust besides the system's, PEM."}
              client_certificate: {type: str, no_log: true, description: "A client certificate with its key, PEM."}
              username: {type: str, description: Who logs in.}
              password: {type: str, no_log: true, description: "The password for that, or a token."}
      containerd_http_proxy:
        description:
          - The URL of the HTTP proxy that images are pulled through. None when it is empty.
        type: str
        default: ""
        no_log: true
      containerd_https_proxy:
        description:
          - The same for registries with https. When empty it is O(containerd_http_proxy).
        type: str
        default: ""
        no_log: true
      containerd_no_proxy:
        description:
          - Which hosts containerd asks directly all the same, by names, domains such as C(.example.com), addresses and networks.
        type: list
        elements: str
        default: []
      containerd_node:
        description:
          - What the module M(quorum.kubeadm.node_info) returned as C(node), where a play has asked it already. It is asked when this is empty.
        type: dict
        default: {}
