---
argument_specs:
  main:
    short_description: Test a layer-4 load balancer before the cluster uses it
    description:
      - Connects through the load balancer from every host of the play until each backend has answered, and reports which backends it reaches.
      - Before the cluster exists, a temporary listener runs on the API server's port of each backend. In a running cluster the API servers answer.
    author: Quorum contributors
    options:
      balancer_test_name:
        description: The load balancer's name. It is resolved if no addresses are given, and appears in all messages.
        type: str
        required: true
      balancer_test_addresses:
        description: The load balancer's IP addresses. If empty, each host resolves the name; a backend on which it resolves to a backend does not connect.
        type: list
        elements: str
        default: []
      balancer_test_port:
        description: The port on which the load balancer listens.
        type: int
        default: 6443
      balancer_test_backends:
        description: The backends that must be reachable through the load balancer.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: The backend's name in messages. In a running cluster, its node name.
            type: str
            required: true
          address:
            description: The IP address to which the load balancer forwards.
            type: str
            required: true
      balancer_test_backend_port:
        description: The backend port to which the load balancer forwards.
        type: int
        default: 6443
      balancer_test_host:
        description: This host's name among the backends. Empty for a host that is only a client.
        type: str
        default: ""
      balancer_test_listen:
        description: Whether temporary listeners replace the API servers. If false, the API servers of a running cluster answer.
        type: bool
        default: true
      balancer_test_needs_hairpin:
        description: Whether each backend must reach itself through the load balancer, as it must if the name resolves to the load balancer on every host.
        type: bool
        default: false
      balancer_test_ca_certificate:
        description: The CA certificate of the running cluster, PEM, to verify its API servers. Not used with listeners.
        type: str
        default: ""
      balancer_test_check:
        description: >-
          What the health check is meant to ask: V(readyz), the API server; V(reporter), port 16445; V(auto), either. With any of them, the listeners also
          measure how long the load balancer takes to notice a failure.
        type: str
        default: ""
        version_added: 0.22.0
      balancer_test_wait:
        description: Seconds to keep trying while a backend does not answer. A load balancer can take minutes to mark a backend healthy.
        type: int
        default: 180
      balancer_test_on_failure:
        description: What to do if the load balancer does not reach a backend, or forwards to something else.
        type: str
        choices: [fail, warn]
        default: fail
      balancer_test_subject:
        description: The setting that messages name as the place where the load balancer is configured.
        type: str
        default: balancer_test_addresses and balancer_test_port
