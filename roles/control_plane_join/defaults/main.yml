---
# Each input is described in meta/argument_specs.yml. Inputs without a sane default are listed commented out.
# Inputs that set one field of a kubeadm document are empty or undefined here, because a default could contradict the document.
# control_plane_join_credentials: {endpoint, token, ca_cert_hashes, certificate_key, control_plane}
control_plane_join_advertise_address: ""
control_plane_join_node_name: ""
control_plane_join_node_addresses: []
control_plane_join_kubelet_extra_args: []
control_plane_join_ignore_preflight_errors: []
control_plane_join_timeouts: {}
control_plane_join_configuration: {}
control_plane_join_ready_timeout: 120
control_plane_join_reset: false
control_plane_join_root_kubeconfig: true
