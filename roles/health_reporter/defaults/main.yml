---
# health_reporter_address: 192.0.2.11
# health_reporter_ca_certificate: |
#   -----BEGIN CERTIFICATE-----

health_reporter_port: 16445
health_reporter_api_port: 6443
# Milliseconds.
health_reporter_check_interval: 100
health_reporter_check_timeout: 120
health_reporter_check_certificate: ""
