---
# Upstream's release whose manifest is taken when calico_manifest is empty. Empty: 3.32.1, or the cluster's own if that is later.
calico_version: ""

# Where calico.yaml is: a path on the controller, or a URL that the controller can read. Empty: upstream's of calico_version.
calico_manifest: ""

# Whether the cluster has this release already: then a URL that cannot be read is a warning, and Calico stays as it is.
calico_installed: false

# The pod network, one of each address family. Empty: what kubeadm was told, as Calico finds it.
calico_pod_subnets: []

# vxlan, vxlan_cross_subnet, ipip, ipip_cross_subnet, none
calico_encapsulation: vxlan

# Who makes the routes: auto (vxlan for the VXLAN encapsulations, bird for the others), bird, vxlan, none
calico_backend: auto

# What stands in place of quay.io/calico before the images' names. Empty: upstream's registry.
calico_image_registry: ""

# The MTU of tunnels and new pods. 0: the manifest's.
calico_mtu: 0

# How a node finds its own address. The kubelet's is the one that suits hosts with several networks.
calico_address_detection: kubernetes-internal-ip

# The cluster's version, for a warning when upstream does not test Calico with it. Empty: no warning.
calico_kubernetes_version: ""

# Whether to wait until Calico works.
calico_wait: true

# Names of the nodes that have to be Ready afterwards.
calico_nodes: []

# The kubeconfig on the host that applies.
calico_kubeconfig: /etc/kubernetes/admin.conf

# Seconds for applying the manifest, and for which the wait for Calico's workloads and the nodes may make no progress.
calico_timeout: 300

# What becomes of fields that someone else has set to another value; see the option `edits` of the module apply_manifests.
calico_edits: overwrite
