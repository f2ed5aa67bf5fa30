---
# measured_serving: cp1
# measured_clients: {w1: 192.0.2.10, w3: 192.0.2.10}
# measured_endpoint_name: api.example.org
# measured_ca_certificate: |
#   -----BEGIN CERTIFICATE-----

measured_endpoint_port: 16443
measured_rate: 5
measured_write_rate: 2
measured_readyz: /readyz
measured_api_servers: {}
measured_keep_connections: false
measured_service_port: 0
measured_urls: []
measured_restart: false
measured_redundant: false
measured_away: []
measured_namespace: ""
measured_labels: {}
# Seconds.
measured_longest: 43200
measured_tail: 2
