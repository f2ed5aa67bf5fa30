---
# drill_endpoint_name: api.example.org
# drill_endpoint_address: 192.0.2.10
# drill_ca_certificate: |
#   -----BEGIN CERTIFICATE-----
# drill_nodes:
#   cp1: {name: cp1, control_plane: true, address: 192.0.2.11}
# drill_proxies:
#   cp1: {address: 192.0.2.11, interface: eth0}

drill_confirm: false
drill_endpoint_port: 16443
drill_state_file: /run/quorum-kubeadm/proxy
drill_foreign_proxies: false
drill_stacked_etcd: true
drill_timings: {}

# Empty for all but those of overload and of a lost machine.
drill_faults: []
drill_repeats: 3
# Seconds.
drill_budget: 1.0
drill_write_budget: 2.0
drill_lead: 1
drill_hold: 3
drill_quiet: 3
drill_tail: 1
drill_recovery: 300

drill_probes: []
drill_probe_count: 1
drill_rate: 20
drill_output: drill
drill_namespace: ""
drill_labels: {}

# Run on the controller, each a list of words; empty for the machine's own means.
drill_power_off_command: []
drill_power_on_command: []
drill_freeze_command: []
drill_thaw_command: []
drill_cut_off_command: []
drill_reconnect_command: []
drill_pull_cable_command: []
drill_plug_cable_command: []
drill_reboot_command: []
drill_boot_command: []
drill_block_vrrp_command: []
drill_pass_vrrp_command: []
drill_endpoint_second_address: ""

drill_prometheus: ""
drill_cluster_name: kubernetes

drill_worker: ""
drill_pod_view: auto
# Seconds.
drill_node_loss_budget: 0
drill_pod_limits: {}
drill_longest_hold: 600

drill_forwarded_addresses: []
drill_forwarded_ports: []
drill_http_ports: [80]
drill_tls_ports: [443]
