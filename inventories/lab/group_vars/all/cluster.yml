---
cluster_endpoint_type: vip
cluster_endpoint_name: api.lab.test
cluster_endpoint_address: 198.18.64.10

# Its bundle is made by `lab/setup`, that of another version by `lab/setup --also 1.36.5`.
cluster_kubernetes_version: 1.37.2
cluster_install_source: bundle
# The round-trip time between etcd members is a fraction of a millisecond.
cluster_etcd_election_timeout: 500
# Upgrades take the bundle of each version on their way.
cluster_bundle_path: "{{ lab_state }}/bundles/{version}"
cluster_containerd_source: bundle

# The lab's bundles contain podnet, which routes between nodes of one segment. A bundle of your own may contain Calico instead.
cluster_pod_network: "{{ (lab_podnet is file) | ternary('manifests', 'calico') }}"
cluster_pod_network_manifests: "{{ [lab_podnet] if lab_podnet is file else [] }}"
lab_podnet: "{{ lab_state }}/bundles/{{ cluster_kubernetes_version }}/manifests/podnet.yaml"

# The lab is reachable only from this machine. Keep a real password in ansible-vault.
cluster_statistics_password: lab-only
cluster_fetch_kubeconfig_to: "{{ lab_state }}/kubeconfig"
