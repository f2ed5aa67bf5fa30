---
# The bridge's parameters exist only where its netfilter module does.
__node_sysctls:
  plain:
    net.ipv4.ip_forward: 1
  bridged:
    net.ipv4.ip_forward: 1
    net.bridge.bridge-nf-call-iptables: 1
    net.bridge.bridge-nf-call-ip6tables: 1

# With cgroup v2 containerd takes an inotify instance for each container, and the kernel's default of 128 runs out at some 60 pods.
__node_minimum_sysctls:
  fs.inotify.max_user_instances: 8192
  fs.inotify.max_user_watches: 524288

# What pod networks and kube-proxy make: Calico's, flannel's, those of the reference CNI plugins, of IPVS and of the local DNS cache,
# Cilium's, Weave Net's and kube-router's.
__node_unmanaged_interfaces:
  [cali*, tunl*, vxlan.calico, vxlan-v6.calico, wireguard.cali, wg-v6.cali, flannel*, cni*, veth*, kube-ipvs0, nodelocaldns, cilium_*, weave, kube-bridge]
