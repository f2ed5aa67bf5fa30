---
# Each input is described in meta/argument_specs.yml.
snapshot_uploads_destination: ""
snapshot_uploads_schedule: daily
snapshot_uploads_recipients: []
snapshot_uploads_keep: 30
snapshot_uploads_days: 0
snapshot_uploads_s3: {}
snapshot_uploads_proxy: {}
snapshot_uploads_node: {}

snapshot_uploads_bundle_path: ""
