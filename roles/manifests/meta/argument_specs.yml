---
argument_specs:
  main:
    short_description: Apply Kubernetes manifests and wait for their workloads
    description:
      - Applies manifests from files on the controller or from URLs, server-side, with kubectl on one control plane.
      - Then waits, with a timeout, for their workloads and for the nodes.
    author: [Quorum contributors]
    options:
      manifests_sources:
        description: Paths of files or directories on the controller, or URLs the controller can read. They are applied in this order.
        type: list
        elements: str
        required: true
      manifests_workloads:
        description: The workloads to wait for. When empty, every DaemonSet and Deployment in the manifests.
        type: list
        elements: dict
        default: []
        options:
          kind:
            description: The workload's kind.
            type: str
            required: true
            choices: [DaemonSet, Deployment]
          namespace:
            description: The workload's namespace.
            type: str
            default: default
          name:
            description: The workload's name.
            type: str
            required: true
      manifests_nodes:
        description: Names of the nodes that have to be Ready afterwards.
        type: list
        elements: str
        default: []
      manifests_kubeconfig:
        description: Path of the kubeconfig on the target host.
        type: path
        default: /etc/kubernetes/admin.conf
      manifests_edits:
        description: What becomes of fields that someone else has set to another value; see the option edits of the module apply_manifests.
        type: str
        choices: [overwrite, keep, defer]
        default: overwrite
        version_added: 0.14.0
      manifests_timeout:
        description: Timeout in seconds for applying the manifests, and for a wait for the workloads and the nodes that makes no progress.
        type: int
        default: 300
