---
argument_specs:
  main:
    short_description: Upload encrypted archives of the cluster on a schedule
    version_added: 0.12.0
    description:
      - Installs a systemd timer on a control plane that archives etcd's data and the cluster's keys, encrypts them with age, and uploads them.
      - Of control planes with the same schedule, one uploads each time.
    options:
      snapshot_uploads_destination:
        description: s3://BUCKET/PREFIX, or a directory on mounted storage. Empty removes the timer and the credentials, and keeps the archives.
        type: str
        default: ""
      snapshot_uploads_schedule:
        description: The schedule, as a systemd calendar expression; see systemd.time(7).
        type: str
        default: daily
      snapshot_uploads_recipients:
        description: The public age keys for which archives are encrypted.
        type: list
        elements: str
        default: []
      snapshot_uploads_keep:
        description: The number of archives to keep at the destination. With 0, none is deleted.
        type: int
        default: 30
      snapshot_uploads_days:
        description: For how many days the first archive of each day is kept besides.
        type: int
        default: 0
      snapshot_uploads_s3:
        description: How the bucket is reached, with keys such as endpoint, region, access_key_id and secret_access_key.
        type: dict
        default: {}
      snapshot_uploads_proxy:
        description: The environment variables HTTP_PROXY, HTTPS_PROXY and NO_PROXY for the bucket.
        type: dict
        default: {}
      snapshot_uploads_bundle_path:
        description: The directory of a bundle on the controller, which is tried for age and rclone before the host's repositories.
        type: str
        default: ""
        version_added: 0.17.0
      snapshot_uploads_node:
        description: The result of the module node_info for the host, if a play has it. Without it, the packages age and rclone are always installed.
        type: dict
        default: {}
