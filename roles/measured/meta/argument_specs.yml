---
argument_specs:
  start:
    short_description: Start measuring what a procedure costs those who use the cluster
    description:
      - Starts the clients, each on its host, anew where one runs there. Runs once, on any host, and delegates.
      - Where one cannot be started, that is said, and nothing fails.
    author: Quorum contributors
    options:
      measured_serving:
        description: A control plane whose API server answers, by its name in the inventory. The clients' access is made there, and taken back.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by their names in the inventory, each with the address, or the name, at which it asks the endpoint. Two, so that one
          goes on while the other is worked on.
        type: dict
        required: true
      measured_endpoint_name:
        description: The endpoint's name, for which its certificate is.
        type: str
        required: true
      measured_endpoint_port:
        description: The endpoint's port.
        type: int
        default: 16443
      measured_ca_certificate:
        description: The cluster's CA, PEM.
        type: str
        required: true
      measured_rate:
        description: New connections a second from each of them.
        type: int
        default: 5
      measured_write_rate:
        description: Writes a second from each of them.
        type: int
        default: 2
      measured_readyz:
        description: The path that each request reads first. A request counts as lost if it fails.
        type: str
        default: /readyz
      measured_service_port:
        description: >-
          The node port of a Service that each client asks on its own host too, plain HTTP, for C(/), as often as the endpoint. 0 for none.
        type: int
        default: 0
      measured_longest:
        description: Seconds after which a client ends by itself, when nobody stops it, and after which its token is good no longer. At most 43200.
        type: int
        default: 43200
  resume:
    short_description: Start a client again on a host that was rebooted
    description:
      - Runs on a client's host itself. Starts the client where it does not run; what it recorded before stays. Does nothing on other hosts, and where it runs.
      - Where it cannot be started, that is said, and nothing fails.
    author: Quorum contributors
    options:
      measured_serving:
        description: A control plane whose API server answers, by its name in the inventory. The clients' access is made there, and taken back.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by their names in the inventory, each with the address, or the name, at which it asks the endpoint. Two, so that one
          goes on while the other is worked on.
        type: dict
        required: true
      measured_endpoint_name:
        description: The endpoint's name, for which its certificate is.
        type: str
        required: true
      measured_endpoint_port:
        description: The endpoint's port.
        type: int
        default: 16443
      measured_ca_certificate:
        description: The cluster's CA, PEM.
        type: str
        required: true
      measured_rate:
        description: New connections a second from each of them.
        type: int
        default: 5
      measured_write_rate:
        description: Writes a second from each of them.
        type: int
        default: 2
      measured_readyz:
        description: The path that each request reads first. A request counts as lost if it fails.
        type: str
        default: /readyz
      measured_service_port:
        description: >-
          The node port of a Service that each client asks on its own host too, plain HTTP, for C(/), as often as the endpoint. 0 for none.
        type: int
        default: 0
      measured_longest:
        description: Seconds after which a client ends by itself, when nobody stops it, and after which its token is good no longer. At most 43200.
        type: int
        default: 43200
  stop:
    short_description: Stop measuring, and learn what was recorded
    description:
      - Ends the clients, reads back what they wrote, removes it, and takes their access back. Runs once, on any host, and delegates.
      - What they recorded is registered as C(measured_records), whose C(results) are for M(quorum.kubeadm.procedure_report).
    author: Quorum contributors
    options:
      measured_serving:
        description: A control plane whose API server answers, by its name in the inventory. The clients' access is made there, and taken back.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by their names in the inventory, each with the address, or the name, at which it asks the endpoint. Two, so that one
          goes on while the other is worked on.
        type: dict
        required: true
      measured_tail:
        description: Seconds for which they measure on before they are ended.
        type: float
        default: 2
