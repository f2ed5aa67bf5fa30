---
# keepalived_vip: 192.0.2.10
# keepalived_interface: eth0
# keepalived_address: 192.0.2.11
# keepalived_router_id: 10
# keepalived_priority: 200

keepalived_second_vip: ""
keepalived_further_addresses: []
keepalived_peers: []
# Milliseconds, in steps of ten.
keepalived_advert_interval: 100
keepalived_state_file: ""

# What module node_info said about the host, where a play has asked already; it is asked here when this is empty.
keepalived_node: {}

keepalived_bundle_path: ""
