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
      orderly_shutdown_balancer:
        description: >-
          On a control plane, a load balancer that asks its health reporter, and that it leaves first: its C(host) and C(port), C(observed) if that is to
          depend on whether the reporter is asked, and the
          seconds to C(wait) for it. Empty for none.
        type: dict
        default: {}
        version_added: 0.22.0
