---
__node_reset_packages: [kubelet, kubeadm, kubectl, cri-tools, kubernetes-cni, containerd, containerd.io]
# What the roles kubernetes and containerd install from a bundle, their configuration, and what containerd keeps.
__node_reset_files:
  - /usr/bin/kubelet
  - /usr/bin/kubeadm
  - /usr/bin/kubectl
  # Of an upgrade that has not reached the node.
  - /usr/bin/kubelet.new
  - /usr/bin/kubectl.new
  - /usr/bin/crictl
  - /opt/cni/bin
  - /usr/local/bin/containerd
  - /usr/local/bin/containerd-shim-runc-v2
  - /usr/local/bin/ctr
  - /usr/local/bin/runc
  - /etc/systemd/system/kubelet.service
  - /etc/systemd/system/kubelet.service.d
  - /etc/systemd/system/containerd.service
  - /etc/systemd/system/containerd.service.d/quorum-kubeadm.conf
  # Not conf.d, where others have written theirs.
  - /etc/containerd/config.toml
  - /etc/containerd/proxy.env
  - /etc/containerd/certs.d
  - /etc/apt/sources.list.d/kubernetes.sources
  - /etc/apt/sources.list.d/containerd.sources
  - /etc/apt/keyrings/kubernetes.asc
  - /etc/apt/keyrings/containerd.asc
  - /etc/yum.repos.d/kubernetes.repo
  - /etc/yum.repos.d/containerd.repo
  - /var/lib/containerd
