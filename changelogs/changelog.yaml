ancestor: null
releases:
  0.1.0:
    changes:
      known_issues:
      - There are no playbooks yet that upgrade a cluster or remove a node.
      major_changes:
      - A load balancer is tested before anything on any host is changed, and the
        message says what is likely to be set wrong (``cluster_balancer_test``).
      - A lost machine is replaced by a new one of the same name in one run.
      - A node joins at any time later, with ``--limit`` of itself alone; what the
        run leaves out is read and not changed.
      - 'A planned move costs what is in flight: somebody has the address all the
        time, and an API server leaves in order when its machine shuts down.'
      - Every single fault of a virtual IP costs at most a second, by a documented
        model; timings that could cost more than ``cluster_failover_budget`` are refused.
      - Four types of endpoint, ``vip``, ``load_balancer``, ``node_local`` and ``external``;
        ``docs/install/endpoints.md`` has a picture of each.
      - The drill, ``playbooks/drill.yml``, breaks a cluster's endpoint in every way
        and measures what that costs, with a page to look at.
      release_summary: The first release. ``ansible-playbook site.yml`` makes a highly
        available Kubernetes cluster of bare machines, on premises behind a virtual
        IP that keepalived moves and HAProxy on the control planes or on machines
        of their own, in a cloud behind its load balancer, or with HAProxy on every
        node.
    fragments:
    - 0.1.0.yml
    modules:
    - description: Apply Kubernetes objects server\-side, and tell which of them changed
      name: apply_manifests
      namespace: ''
    - description: Listen for a moment where an API server will
      name: balancer_listener
      namespace: ''
    - description: Connect through a load balancer until every backend has answered
      name: balancer_probe
      namespace: ''
    - description: Say which backends a load balancer reaches
      name: balancer_verdict
      namespace: ''
    - description: Install files of a bundle on a node
      name: bundle_files
      namespace: ''
    - description: Load the images of a bundle into a node's containerd
      name: bundle_images
      namespace: ''
    - description: Tell what a cluster is, asked of one of its control planes
      name: cluster_info
      namespace: ''
    - description: Check the inputs of a cluster and plan what each host has to do
      name: cluster_plan
      namespace: ''
    - description: Say of a cluster what is right and what is wrong
      name: cluster_verdict
      namespace: ''
    - description: Write the configuration files of a daemon together
      name: config_files
      namespace: ''
    - description: Let a drill's probes into the cluster for a short time
      name: drill_access
      namespace: ''
    - description: Break something on this host for a while
      name: drill_fault
      namespace: ''
    - description: Wait until a cluster is well enough to break something in it
      name: drill_health
      namespace: ''
    - description: Measure a cluster's endpoint from this host, in the background
      name: drill_probe
      namespace: ''
    - description: Keep what a round of a drill recorded, and say what it cost
      name: drill_record
      namespace: ''
    - description: Report what a drill measured
      name: drill_report
      namespace: ''
    - description: Set the scene of one round of a drill
      name: drill_scene
      namespace: ''
    - description: Tell how quickly this host's HAProxy and keepalived are configured
        to notice things
      name: drill_timings
      namespace: ''
    - description: Take the member of a dead machine out of etcd
      name: etcd_member
      namespace: ''
    - description: Give names their lines in /etc/hosts
      name: hosts_entries
      namespace: ''
    - description: Mint what nodes need to join a cluster, and take it back
      name: join_credentials
      namespace: ''
    - description: Initialise the first control plane of a cluster
      name: kubeadm_init
      namespace: ''
    - description: Join a control plane or a worker to a cluster
      name: kubeadm_join
      namespace: ''
    - description: Take the Node of a dead machine out of the cluster
      name: lost_node
      namespace: ''
    - description: Tell what a node is by itself
      name: node_info
      namespace: ''
    - description: Set kernel modules, kernel parameters and swap for a Kubernetes
        node
      name: node_settings
      namespace: ''
    - description: Try a cluster's pod network and DNS with pods of its own
      name: pod_probe
      namespace: ''
    - description: Tell what HAProxy and keepalived on this host do
      name: proxy_info
      namespace: ''
    - description: Ask a TLS server for a page, and who it is
      name: tls_probe
      namespace: ''
    - description: Wait until workloads and nodes are ready, and say why when they
        are not
      name: wait_for_cluster
      namespace: ''
    plugins:
      callback:
      - description: How long each phase of a run took
        name: phases
        namespace: null
      filter:
      - description: Set pod networks, encapsulation, backend and image registry in
          Calico's manifest
        name: calico_manifest
        namespace: null
      - description: Read what a node needs to join a cluster from kubeadm's output
        name: join_facts
        namespace: null
      - description: Which hosts have an API server that answers
        name: serving
        namespace: null
      lookup:
      - description: The objects of Kubernetes manifests on the controller
        name: manifest_documents
        namespace: null
    release_date: '2026-11-23'
