---
argument_specs:
  main:
    short_description: Remove Kubernetes from a host
    description:
      - Returns a host to its state before it became a node, so that it can join a cluster again without a reboot.
      - Does not remove the node from the cluster, and does not check whether the cluster tolerates its loss.
    author: Quorum contributors
    options:
      node_reset_pod_subnets:
        description: The pod subnets. Routes to them are removed, as are virtual interfaces with an address in them.
        type: list
        elements: str
        default: []
      node_reset_files:
        description: Other files of the node to remove, such as keys that its API server reads.
        type: list
        elements: path
        default: []
      node_reset_packages:
        description: >-
          Whether to uninstall the software too, including containerd with its images and all its containers, and HAProxy and keepalived if they served the
          endpoint. Packages that depend on these, such as Docker, are also removed.
        type: bool
        default: false
