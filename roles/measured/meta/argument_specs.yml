---
argument_specs:
  start:
    short_description: Start measuring the cluster's availability
    description:
      - Starts a probe on each of the given hosts, replacing one that already runs. Runs once, on any host, and delegates.
      - If a probe cannot be started, the role prints a message and does not fail.
    author: Quorum contributors
    options:
      measured_serving:
        description: The inventory name of a control plane whose API server answers. The probes' credentials are created and revoked there.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by inventory name, each with the address or name at which it reaches the endpoint. Use two, so that one keeps measuring while
          the other is out of service.
        type: dict
        required: true
      measured_endpoint_name:
        description: The endpoint's name, as in its certificate.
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
        description: New connections per second from each probe.
        type: int
        default: 5
      measured_write_rate:
        description: Writes per second from each probe.
        type: int
        default: 2
      measured_api_servers:
        description: The address of each API server, by inventory name, for control requests to its port 6443. They tell a slow cluster from a slow endpoint.
        type: dict
        default: {}
        version_added: 0.15.0
      measured_keep_connections:
        description: Whether each probe keeps a connection through the endpoint open to each API server, to see whether it is closed before that server stops.
        type: bool
        default: false
        version_added: 0.15.0
      measured_readyz:
        description: The path that each request reads first. A request counts as lost if it fails.
        type: str
        default: /readyz
      measured_urls:
        description: HTTP and HTTPS URLs that each probe also requests, at the same rate. A list, or a text with commas.
        type: raw
        default: []
        version_added: 0.16.0
      measured_service_port:
        description: The node port of a Service from which each probe also requests C(/) on its own host, over HTTP, at the same rate. 0 for none.
        type: int
        default: 0
      measured_namespace:
        description: An existing namespace for the probes' account and ConfigMaps. Empty for a temporary one, or else C(kube-node-lease).
        type: str
        default: ""
        version_added: 0.14.0
      measured_labels:
        description: Further labels for the probes' objects, such as those that an admission policy requires.
        type: dict
        default: {}
        version_added: 0.14.0
      measured_longest:
        description: Seconds after which a probe exits by itself and its token expires. At most 43200.
        type: int
        default: 43200
  resume:
    short_description: Restart a probe on a host that was rebooted
    description:
      - Runs on the probe's host. Starts the probe if it is not running, and keeps its earlier records. Does nothing on other hosts.
      - If the probe cannot be started, the role prints a message and does not fail.
    author: Quorum contributors
    options:
      measured_serving:
        description: The inventory name of a control plane whose API server answers. The probes' credentials are created and revoked there.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by inventory name, each with the address or name at which it reaches the endpoint. Use two, so that one keeps measuring while
          the other is out of service.
        type: dict
        required: true
      measured_endpoint_name:
        description: The endpoint's name, as in its certificate.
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
        description: New connections per second from each probe.
        type: int
        default: 5
      measured_write_rate:
        description: Writes per second from each probe.
        type: int
        default: 2
      measured_api_servers:
        description: The address of each API server, by inventory name, for control requests to its port 6443. They tell a slow cluster from a slow endpoint.
        type: dict
        default: {}
        version_added: 0.15.0
      measured_keep_connections:
        description: Whether each probe keeps a connection through the endpoint open to each API server, to see whether it is closed before that server stops.
        type: bool
        default: false
        version_added: 0.15.0
      measured_readyz:
        description: The path that each request reads first. A request counts as lost if it fails.
        type: str
        default: /readyz
      measured_restart:
        description: Whether a probe that runs is replaced too, for instance to measure another endpoint. The records continue.
        type: bool
        default: false
        version_added: 0.4.0
      measured_urls:
        description: HTTP and HTTPS URLs that each probe also requests, at the same rate. A list, or a text with commas.
        type: raw
        default: []
        version_added: 0.16.0
      measured_service_port:
        description: The node port of a Service from which each probe also requests C(/) on its own host, over HTTP, at the same rate. 0 for none.
        type: int
        default: 0
      measured_namespace:
        description: An existing namespace for the probes' account and ConfigMaps. Empty for a temporary one, or else C(kube-node-lease).
        type: str
        default: ""
        version_added: 0.14.0
      measured_labels:
        description: Further labels for the probes' objects, such as those that an admission policy requires.
        type: dict
        default: {}
        version_added: 0.14.0
      measured_longest:
        description: Seconds after which a probe exits by itself and its token expires. At most 43200.
        type: int
        default: 43200
  check:
    short_description: Fail if a probe has seen harm
    description:
      - Fails after wrong answers, and after more failed requests than the maintenance of a node explains. Runs on that node, and delegates.
    author: Quorum contributors
    version_added: 0.20.0
    options:
      measured_clients:
        description: >-
          The hosts that measure, by inventory name, each with the address or name at which it reaches the endpoint. Use two, so that one keeps measuring while
          the other is out of service.
        type: dict
        required: true
      measured_away:
        description: Other hosts that are out of service. Their probes are not checked.
        type: list
        elements: str
        default: []
      measured_redundant:
        description: Whether the endpoint has to serve all the time. Otherwise only a lost write, a bad certificate, and failures that do not end are harm.
        type: bool
        default: false
        version_added: 0.20.0
  stop:
    short_description: Stop measuring and collect the records
    description:
      - Stops the probes, collects and deletes their records, and revokes their credentials. Runs once, on any host, and delegates.
      - Registers the records as C(measured_records), whose C(results) are the input of M(quorum.kubeadm.procedure_report).
    author: Quorum contributors
    options:
      measured_serving:
        description: The inventory name of a control plane whose API server answers. The probes' credentials are created and revoked there.
        type: str
        required: true
      measured_clients:
        description: >-
          The hosts that measure, by inventory name, each with the address or name at which it reaches the endpoint. Use two, so that one keeps measuring while
          the other is out of service.
        type: dict
        required: true
      measured_redundant:
        description: Whether the endpoint has to serve all the time. Otherwise only a lost write, a bad certificate, and failures that do not end are harm.
        type: bool
        default: false
        version_added: 0.20.0
      measured_tail:
        description: Seconds for which the probes keep measuring before they are stopped.
        type: float
        default: 2
      measured_namespace:
        description: An existing namespace for the probes' account and ConfigMaps. Empty for a temporary one, or else C(kube-node-lease).
        type: str
        default: ""
        version_added: 0.14.0
