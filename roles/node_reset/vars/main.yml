---
__node_reset_packages: [kubelet, kubeadm, kubectl, cri-tools, kubernetes-cni, containerd, containerd.io]
