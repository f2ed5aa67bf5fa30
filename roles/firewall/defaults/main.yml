---
# firewall_kind: nftables

firewall_openings: []
firewall_peers: {}
firewall_pods: []
firewall_closes: false
firewall_ssh_ports: [22]

# What module node_info said about the host, where a play has asked already; it is asked here when this is empty.
firewall_node: {}

firewall_bundle_path: ""
