---
# What to apply, on the controller: paths of files or directories, or URLs. There is no sane default.
# manifests_sources: [/srv/bundle/manifests/podnet.yaml]

# What to wait for: [{kind: DaemonSet, namespace: kube-system, name: podnet}]. Empty: every DaemonSet and Deployment in the manifests.
manifests_workloads: []

# Names of the nodes that have to be Ready afterwards.
manifests_nodes: []

# The kubeconfig on the host that applies.
manifests_kubeconfig: /etc/kubernetes/admin.conf

# Seconds for applying the manifests, and for which the wait for workloads and nodes may make no progress.
manifests_timeout: 300

# What becomes of fields that someone else has set to another value; see the option `edits` of the module apply_manifests.
manifests_edits: overwrite
