---
argument_specs:
  main:
    short_description: Forward the ports of applications with a second HAProxy
    version_added: 0.25.0
    description:
      - Runs C(quorum-forwarder.service), which has its own limits, on a host on which the role P(quorum.kubeadm.haproxy#role) has run. Installs nftables.
    author: Quorum contributors
    options:
      port_forwarder_ports:
        description: >-
          The TCP ports. Each has C(port) and C(backends), a list with C(name) and C(address), and optionally C(target_port), C(proxy_protocol), and
          C(health_check) with C(path) and C(port). Empty removes the forwarder.
        type: list
        elements: dict
        default: []
      port_forwarder_addresses:
        description: The IP addresses on which the forwarder listens. The host need not have them.
        type: list
        elements: str
        default: []
      port_forwarder_exclusive:
        description: Whether the host refuses connections to its other TCP ports at these addresses.
        type: bool
        default: false
      port_forwarder_max_connections:
        description: The maximum number of concurrent connections to all ports together. The memory limit follows from it.
        type: int
        default: 10000
      port_forwarder_bundle_path:
        description: The directory of a bundle on the controller, which is tried for nftables before the host's repositories.
        type: str
        default: ""
      port_forwarder_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module.
        type: dict
        default: {}
