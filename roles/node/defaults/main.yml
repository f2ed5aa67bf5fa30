---
# Names and addresses that the node has to know without a name server: [{name: cp1, address: 192.0.2.11}]. They get lines of their own in /etc/hosts.
node_hosts: []

# Kernel modules to load, now and at boot. A container whose kernel belongs to its host takes an empty list.
node_kernel_modules: [overlay, br_netfilter, nf_conntrack]

# Packages of the distribution to install first: [iptables].
node_packages: []

# What module node_info said about the node, where a play has asked already; it is asked here when this is empty and there are packages to install.
node_facts: {}

# Kernel parameters beside those that Kubernetes needs, which they override: {net.ipv6.conf.all.forwarding: 1}.
node_sysctls: {}

# off: no swap, now and at boot. keep: leave it as it is; the kubelet must then be told to accept it.
node_swap: "off"

node_bundle_path: ""
