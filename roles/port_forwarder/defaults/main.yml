---
port_forwarder_ports: []
port_forwarder_addresses: []
port_forwarder_exclusive: false
port_forwarder_max_connections: 10000

port_forwarder_bundle_path: ""
port_forwarder_node: {}
