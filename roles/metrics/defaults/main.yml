---
# Each input is described in meta/argument_specs.yml.
metrics_networks: []
metrics_address: ""
