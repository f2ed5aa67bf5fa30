---
argument_specs:
  main:
    short_description: Install HAProxy as a load balancer for the API servers
    description:
      - Installs HAProxy and configures it as a TCP proxy in front of a cluster's API servers, which it checks over TLS.
      - Can run before the cluster exists, as soon as the cluster CA does.
    author: Quorum contributors
    options:
      haproxy_backends:
        description: The API servers.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: The server's name in HAProxy's statistics and logs.
            type: str
            required: true
          address:
            description: The IP address at which it listens.
            type: str
            required: true
          port:
            description: The port at which it listens.
            type: int
            default: 6443
      haproxy_ca_certificate:
        description: The cluster's CA certificate, PEM. A server whose certificate it has not signed is not used.
        type: str
        required: true
      haproxy_address:
        description: The address on which HAProxy listens for API connections, C(*) for all IPv4 addresses and C(::) for all IPv6 addresses.
        type: str
        default: "*"
      haproxy_port:
        description: The port on which HAProxy listens for API connections.
        type: int
        default: 16443
      haproxy_maxconn:
        description: The maximum number of concurrent connections. HAProxy needs two file descriptors for each.
        type: int
        default: 20000
      haproxy_check_interval:
        description: Milliseconds between two readiness checks of an API server.
        type: int
        default: 100
      haproxy_check_timeout:
        description: Timeout of a readiness check in milliseconds. A server that misses it gets no new connections until it answers, and keeps its open ones.
        type: int
        default: 120
      haproxy_dead_interval:
        description: Milliseconds between two checks whether an API server is usable.
        type: int
        default: 1000
      haproxy_dead_timeout:
        description: Milliseconds within which it must answer such a check.
        type: int
        default: 250
      haproxy_dead_fall:
        description: Number of such checks in a row that it may miss. It is then examined, and loses its connections only if it has stopped.
        type: int
        default: 2
      haproxy_connect_timeout:
        description: Milliseconds within which an API server must take a connection before another one is tried.
        type: int
        default: 200
      haproxy_check_certificate:
        description: >-
          A client certificate that the cluster's CA has signed, and its key, PEM, for the checks of API servers that do not let
          anonymous users read C(/readyz). It grants only the permissions of its subject.
        type: str
        default: ""
        no_log: true
      haproxy_statistics_address:
        description: The address of the statistics page and the metrics, best one of the management network. Empty for neither.
        type: str
        default: ""
      haproxy_statistics_port:
        description: The port of the statistics page and the metrics.
        type: int
        default: 1080
      haproxy_statistics_user:
        description: The user name for the statistics page and the metrics.
        type: str
        default: admin
      haproxy_statistics_password:
        description: The password for the statistics page and the metrics. Required with O(haproxy_statistics_address).
        type: str
        default: ""
        no_log: true
      haproxy_statistics_certificate:
        description: A certificate and its key, PEM, to serve the statistics page and the metrics over TLS. Empty for plain HTTP.
        type: str
        default: ""
        no_log: true
      haproxy_health_port:
        description:
          - The port of the health reporters on the hosts of the API servers, the same on all of them. HAProxy then asks these, and rarely an API server.
          - With C(0), HAProxy checks the API servers itself.
        type: int
        default: 0
      haproxy_health_address:
        description: This host's address, if it has an API server and an etcd member that kubeadm made. A health reporter runs there.
        type: str
        default: ""
      haproxy_etcd_address:
        description: Older name of O(haproxy_health_address).
        type: str
        default: ""
      haproxy_etcd_port:
        description: The port of the health reporters if this host has one and O(haproxy_health_port) is C(0).
        type: int
        default: 16445
      haproxy_monitor_port:
        description: A port on 127.0.0.1 at which HAProxy answers 200 when it has a live API server and 503 when not.
        type: int
        default: 16444
      haproxy_state_file:
        description:
          - >-
            The file in which HAProxy's health is reported to keepalived on the same host, the C(keepalived_state_file) of the role
            P(quorum.kubeadm.keepalived#role).
          - It must be in a dedicated directory below C(/run). Empty for none.
        type: str
        default: ""
      haproxy_further_binds:
        description: Further places on which the API is served, each as C(address:port), such as the port of an endpoint that is being replaced.
        type: list
        elements: str
        default: []
        version_added: 0.4.0
      haproxy_virtual_address:
        description: >-
          The virtual IP that keepalived moves. If set, a healthy proxy that holds it reports this in O(haproxy_state_file), so that a returning host does not
          preempt it, and a planned stop hands it over without a gap. If empty, the address returns to the host with the highest priority.
        type: str
        default: ""
      haproxy_bundle_path:
        description: The directory of a bundle on the controller, which is tried for HAProxy before the host's repositories.
        type: str
        default: ""
        version_added: 0.17.0
      haproxy_node:
        description: The result C(node) of M(quorum.kubeadm.node_info), if the play has it already. If empty, the role runs the module.
        type: dict
        default: {}
      haproxy_forwarded_ports: &forwarded_ports
        description: >-
          The TCP ports of the entry point C(forwarder). Each has C(port) and C(backends), a list with C(name) and C(address), and optionally
          C(target_port), C(proxy_protocol), and C(health_check) with C(path) and C(port). Empty removes the forwarder.
        type: list
        elements: dict
        default: []
        version_added: 0.21.0
      haproxy_forwarded_addresses: &forwarded_addresses
        description: The IP addresses on which the forwarder listens. The host need not have them.
        type: list
        elements: str
        default: []
        version_added: 0.21.0
      haproxy_forwarded_exclusive: &forwarded_exclusive
        description: Whether the host refuses connections to its other TCP ports at these addresses.
        type: bool
        default: false
        version_added: 0.21.0
      haproxy_forwarded_max_connections: &forwarded_max_connections
        description: The maximum number of concurrent connections to all forwarded ports together. The memory limit follows from it.
        type: int
        default: 10000
        version_added: 0.21.0
  forwarder:
    short_description: Forward the ports of applications with a second HAProxy
    version_added: 0.21.0
    description:
      - Runs the role P(quorum.kubeadm.port_forwarder#role), on a host on which the entry point C(main) has run.
    author: Quorum contributors
    options:
      haproxy_forwarded_ports: *forwarded_ports
      haproxy_forwarded_addresses: *forwarded_addresses
      haproxy_forwarded_exclusive: *forwarded_exclusive
      haproxy_forwarded_max_connections: *forwarded_max_connections
