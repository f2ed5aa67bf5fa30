---
# Each input is described in meta/argument_specs.yml.
kubeadm_patches_files: []
kubeadm_patches_node: {}
kubeadm_patches_directory: /etc/kubernetes/quorum.kubeadm/patches
