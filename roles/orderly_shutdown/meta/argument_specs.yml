---
argument_specs:
  main:
    short_description: Lead traffic away from a host when it shuts down
    version_added: 0.21.0
    description:
      - Installs a systemd service on a node, an etcd host or a proxy. At a shutdown it takes the node's pods out of their Services before they stop.
    options:
      orderly_shutdown_enabled:
        description: Whether the service is installed or removed.
        type: bool
        default: true
