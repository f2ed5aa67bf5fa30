---
argument_specs:
  main:
    short_description: Write a node's kubeadm patches
    description:
      - Writes the patches that kubeadm applies to the files that it generates on a node, and removes patches that are no longer listed.
      - kubeadm reads them if patches.directory of InitConfiguration, JoinConfiguration or UpgradeConfiguration names the directory.
    options:
      kubeadm_patches_files:
        description: The patches, named as kubeadm requires, such as kube-apiserver+merge.yaml, and directly in kubeadm_patches_directory.
        type: list
        elements: dict
        default: []
        options:
          path: {type: str, required: true, description: The absolute path on the node.}
          content: {type: str, required: true, description: The patch.}
      kubeadm_patches_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), which lists the patches in the default directory. If empty, the role lists them.
        type: dict
        default: {}
      kubeadm_patches_directory:
        description: The directory with the patches; it holds nothing else.
        type: str
        default: /etc/kubernetes/quorum.kubeadm/patches
