---
argument_specs:
  main:
    short_description: Inject faults into a cluster's endpoint and measure the downtime
    description:
      - Runs on the controller and delegates to the given hosts. Starts only on a healthy cluster, and waits for the cluster to recover after each fault.
      - The affected host reverts each fault by itself after a time limit, even if the controller fails.
    author: Quorum contributors
    options:
      drill_confirm:
        description: Must be C(yes), since the drill is disruptive.
        type: bool
        default: false
      drill_endpoint_name:
        description: The endpoint's name, as in its certificate.
        type: str
        required: true
      drill_endpoint_address:
        description: The virtual IP address.
        type: str
        required: true
      drill_endpoint_second_address:
        description: The virtual IP of the other IP family, if there is one. Every second probe connects to it.
        type: str
        default: ""
      drill_endpoint_port:
        description: The endpoint's port.
        type: int
        default: 16443
      drill_ca_certificate:
        description: The cluster's CA, PEM.
        type: str
        required: true
      drill_nodes:
        description: The nodes by inventory name, each with its C(name) in the cluster, its C(address), and whether it is a C(control_plane).
        type: dict
        required: true
      drill_proxies:
        description: The hosts that can hold the virtual IP, by inventory name, each with C(address) and C(interface).
        type: dict
        required: true
      drill_state_file:
        description: The file in which each proxy reports its health to keepalived.
        type: str
        default: /run/quorum-kubeadm/proxy
      drill_stacked_etcd:
        description: Whether etcd runs on the control planes. If not, its faults are left out.
        type: bool
        default: true
        version_added: 0.6.0
      drill_foreign_proxies:
        description: Whether someone else has configured keepalived and HAProxy. The role then waits ten seconds instead of asking HAProxy for its backends.
        type: bool
        default: false
        version_added: 0.4.0
      drill_timings:
        description: >-
          Timings that override those read from the proxies' configuration files, by the field names of the class C(Timings) in
          C(plugin_utils/_endpoint/failover.py).
        type: dict
        default: {}
      drill_faults:
        description: What to break, in this order, by the names in C(docs/operations/drill.md). Empty for all but the faults of overload and lost machines.
        type: list
        elements: str
        default: []
      drill_repeats:
        description: How many times each fault is injected.
        type: int
        default: 3
      drill_budget:
        description: The longest outage that a fault may cause, in seconds.
        type: float
        default: 1.0
      drill_write_budget:
        description: The longest time without writes after the loss of etcd's leader, in seconds.
        type: float
        default: 2.0
      drill_lead:
        description: Seconds of measurement before a fault is injected.
        type: float
        default: 1
      drill_hold:
        description: Seconds for which a fault lasts.
        type: float
        default: 3
      drill_quiet:
        description: Seconds after a fault is reverted during which the drill only measures.
        type: float
        default: 3
      drill_tail:
        description: Seconds of measurement after the cluster has recovered.
        type: float
        default: 1
      drill_recovery:
        description: Seconds within which the cluster must recover.
        type: int
        default: 300
      drill_probes:
        description: The hosts that measure, by inventory name. If empty, hosts that the fault does not affect, workers first.
        type: list
        elements: str
        default: []
      drill_probe_count:
        description: How many hosts measure when none are named.
        type: int
        default: 1
      drill_rate:
        description: New connections per second from each probe, at most 200.
        type: int
        default: 20
      drill_output:
        description: A directory on the controller. Each drill creates a subdirectory in it.
        type: path
        default: drill
      drill_power_off_command:
        description: >-
          A command on the controller, as a list of arguments, that powers the machine off at once. Without it the machine resets itself. C({host}) is replaced
          by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_power_on_command:
        description: A command on the controller, as a list of arguments, that powers the machine on. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_freeze_command:
        description: A command on the controller, as a list of arguments, that pauses the machine's CPUs. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_thaw_command:
        description: A command on the controller, as a list of arguments, that resumes the machine's CPUs. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_cut_off_command:
        description: >-
          A command on the controller, as a list of arguments, that drops all frames from and to the machine while its link stays up. C({host}) is replaced by
          the host's inventory name.
        type: list
        elements: str
        default: []
      drill_reconnect_command:
        description: >-
          A command on the controller, as a list of arguments, that stops dropping the machine's frames. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_pull_cable_command:
        description: >-
          A command on the controller, as a list of arguments, that takes the machine's link down. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_plug_cable_command:
        description: A command on the controller, as a list of arguments, that brings the machine's link up. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_reboot_command:
        description: >-
          A command on the controller, as a list of arguments, that shuts the machine down gracefully, or reboots it. C({host}) is replaced by the host's
          inventory name.
        type: list
        elements: str
        default: []
      drill_block_vrrp_command:
        description: >-
          A command on the controller, as a list of arguments, that drops IP protocol 112 from and to the machine. C({host}) is replaced by the host's inventory
          name.
        type: list
        elements: str
        default: []
      drill_pass_vrrp_command:
        description: >-
          A command on the controller, as a list of arguments, that stops dropping IP protocol 112. C({host}) is replaced by the host's inventory name.
        type: list
        elements: str
        default: []
      drill_boot_command:
        description: >-
          A command on the controller, as a list of arguments, that starts the machine after O(drill_reboot_command), if that does not. C({host}) is replaced by
          the host's inventory name.
        type: list
        elements: str
        default: []
      drill_namespace:
        description: An existing namespace for the probes' account and ConfigMaps. Empty for a temporary one, or else C(kube-node-lease).
        type: str
        default: ""
        version_added: 0.14.0
      drill_labels:
        description: Further labels for the probes' objects, such as those that an admission policy requires.
        type: dict
        default: {}
        version_added: 0.14.0
      drill_prometheus:
        description: >-
          The URL of a Prometheus that scrapes the cluster. One round of each fault then lasts until its alerts are due, and fails if one stays silent.
        type: str
        default: ""
      drill_cluster_name:
        description: The value of the label cluster on the cluster's targets in that Prometheus.
        type: str
        default: kubernetes
      drill_worker:
        description: The inventory name of the worker that the faults of a worker hit. Empty for the last one.
        type: str
        default: ""
        version_added: 0.21.0
      drill_pod_view:
        description: >-
          Whether the faults of the endpoint are also measured from a pod. C(auto) does so if there is a budget for a lost node, and only warns. With
          C(required), a false alarm fails the drill. C(never) leaves it out, and for a lost worker too unless there are C(drill_pod_limits).
        type: str
        choices: [auto, required, never]
        default: auto
        version_added: 0.21.0
      drill_node_loss_budget:
        description: The seconds within which the Services of a lost worker must recover; 0 for no limit.
        type: float
        default: 0
        version_added: 0.21.0
      drill_pod_limits:
        description: Limits in seconds for a lost machine, by C(api), C(dns), C(service), C(single), C(deployment) and C(watch).
        type: dict
        default: {}
        version_added: 0.21.0
        options:
          api:
            description: For the Service C(kubernetes).
            type: float
          dns:
            description: For DNS queries.
            type: float
          service:
            description: For a Service with a second replica.
            type: float
          single:
            description: For a single replica.
            type: float
          deployment:
            description: For the first pod of a Deployment.
            type: float
          watch:
            description: For an open watch.
            type: float
      drill_longest_hold:
        description: Seconds after which a lost machine returns even if applications have not recovered, at most 600.
        type: float
        default: 600
        version_added: 0.21.0
      drill_forwarded_addresses:
        description: The addresses of the forwarded ports. Empty for the virtual IPs.
        type: list
        elements: str
        default: []
        version_added: 0.21.0
      drill_forwarded_ports:
        description: The ports that the proxies forward to applications.
        type: list
        elements: int
        default: []
        version_added: 0.21.0
      drill_http_ports:
        description: The forwarded ports that are measured with the HTTP request C(OPTIONS *).
        type: list
        elements: int
        default: [80]
        version_added: 0.21.0
      drill_tls_ports:
        description: The forwarded ports that are measured with the start of a TLS handshake.
        type: list
        elements: int
        default: [443]
        version_added: 0.21.0
