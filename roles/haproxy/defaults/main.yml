---
# haproxy_backends:
#   - {name: cp1, address: 192.0.2.11, port: 6443}
# haproxy_ca_certificate: |
#   -----BEGIN CERTIFICATE-----

haproxy_address: "*"
haproxy_port: 16443
haproxy_maxconn: 20000

# Milliseconds. What they cost and bring: README.
haproxy_check_interval: 100
haproxy_check_timeout: 120
haproxy_dead_interval: 1000
haproxy_dead_timeout: 250
haproxy_dead_fall: 2
haproxy_connect_timeout: 200
# A client certificate and its key, PEM, for API servers that answer nobody they do not know.
haproxy_check_certificate: ""

haproxy_statistics_address: ""
haproxy_statistics_port: 1080
haproxy_statistics_user: admin
haproxy_statistics_password: ""
haproxy_statistics_certificate: ""

# The port of the health reporters on the API servers' hosts; 0: HAProxy checks the API servers itself.
haproxy_health_port: 0
# On the host of an API server: its own address.
haproxy_health_address: ""
# Older names of the two, for proxies that are the control planes.
haproxy_etcd_address: ""
haproxy_etcd_port: 16445

haproxy_further_binds: []
haproxy_monitor_port: 16444
haproxy_state_file: ""
haproxy_virtual_address: ""

# What module node_info said about the host, where a play has asked already; it is asked here when this is empty.
haproxy_node: {}

haproxy_bundle_path: ""

# For the role port_forwarder, which the entry point `forwarder` runs.
haproxy_forwarded_ports: []
haproxy_forwarded_addresses: []
haproxy_forwarded_exclusive: false
haproxy_forwarded_max_connections: 10000
