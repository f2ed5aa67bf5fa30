---
# Each input is described in meta/argument_specs.yml. Inputs without a sane default are listed commented out.
# worker_join_credentials: {endpoint, token, ca_cert_hashes}
worker_join_node_name: ""
worker_join_node_addresses: []
worker_join_kubelet_extra_args: []
worker_join_ignore_preflight_errors: []
worker_join_timeouts: {}
worker_join_configuration: {}
worker_join_reset: false

# The default must not contradict the document.
worker_join_cri_socket: "{{ worker_join_configuration.nodeRegistration.criSocket | default('unix:///run/containerd/containerd.sock') }}"
