---
# node_maintenance_node: cp2
# node_maintenance_control_plane: true
# node_maintenance_serving: cp1

node_maintenance_absent: []

node_maintenance_drain: true
node_maintenance_evict_unmanaged: false
node_maintenance_fail_jobs: false
node_maintenance_ignore_missing_images: false
node_maintenance_ignore_admission: false
node_maintenance_replace_first: false
node_maintenance_fall_back: false
node_maintenance_leave_balancers: false
node_maintenance_wave: []
node_maintenance_interrupted: []
# Seconds.
node_maintenance_job_timeout: 60
node_maintenance_drain_timeout: 600
node_maintenance_timeout: 300
node_maintenance_run: by hand

node_maintenance_proxies: []
node_maintenance_proxy_sockets: {}
node_maintenance_backend: ""
node_maintenance_patience: 3
node_maintenance_api_balancer: {}
node_maintenance_forwarders: []
node_maintenance_forwarded_patience: 30
node_maintenance_address: ""
node_maintenance_later: []
node_maintenance_compare_answers: false

node_maintenance_version: ""
