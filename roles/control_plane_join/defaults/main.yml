---
# Each input is described in meta/argument_specs.yml. Inputs without a sane default are listed commented out.
# control_plane_join_credentials: {endpoint, token, ca_cert_hashes, certificate_key, control_plane}
control_plane_join_advertise_address: ""
control_plane_join_node_name: ""
control_plane_join_node_addresses: []
control_plane_join_kubelet_extra_args: []
control_plane_join_ignore_preflight_errors: []
control_plane_join_timeouts: {}
control_plane_join_configuration: {}
control_plane_join_ready_timeout: 300
control_plane_join_reset: false
control_plane_join_root_kubeconfig: true

# These have a default only where the document does not decide. An empty value or 0 leaves the field to the document.
control_plane_join_cri_socket: "{{ control_plane_join_configuration.nodeRegistration.criSocket | default('unix:///run/containerd/containerd.sock') }}"
control_plane_join_bind_port: "{{ 0 if control_plane_join_configuration else 6443 }}"
