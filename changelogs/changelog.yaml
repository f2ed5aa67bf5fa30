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
    - description: Tell how quickly this host's HAProxy, keepalived and etcd are configured
        to notice things
      name: drill_timings
      namespace: ''
    - description: Take the member of a machine out of etcd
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
    - description: Set names, kernel modules, kernel parameters and swap for a Kubernetes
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
  0.2.0:
    changes:
      breaking_changes:
      - HAProxy's backend ``patient_api_servers`` is now ``usable_api_servers``. Update
        alerts and dashboards that use ``haproxy_server_status``.
      - On EL, containerd's repository is written to ``/etc/yum.repos.d/docker-ce.repo``,
        so that Docker's own file cannot override the held version. Delete ``containerd.repo``,
        which 0.1.0 wrote.
      - Proxies read each API server's health from port 16445/tcp of its control plane.
        With separate proxies or ``node_local``, open that port from the proxies,
        or set ``cluster_firewall``. ``site`` tests the port before it changes anything.
      - Proxy variables in ``/etc/environment`` no longer reach kubeadm, kubectl or
        the static pods. If an API server needs a proxy, set ``apiServer.extraEnvs``
        in ``cluster_kubeadm_config``.
      - Runs with ``--tags`` or ``--start-at-task``, or without hosts in ``control_planes``
        and ``workers``, now fail instead of doing nothing. So do runs with invalid
        or misspelt settings; the message says what to write.
      - '``cluster_kubelet_config`` that is set for some hosts now applies only to
        those hosts. To apply it to all, as 0.1.0 did, move it to ``group_vars/all``.'
      bugfixes:
      - Replaced files are flushed to disk before they are renamed, so a power loss
        cannot leave them empty.
      - containerd - ``cluster_containerd_version`` can no longer remove Docker from
        a host, and an installed containerd 1.7 gets a configuration that it can read.
      - containerd, kubernetes - a repository that the host already has under another
        key no longer breaks apt.
      - drill - a watch that an API server closes while etcd has no quorum no longer
        fails the drill.
      - haproxy - an API server that is only slow keeps its connections, and the VIP
        stays while all are slow. In exchange, the connections of a hung server are
        closed within ten seconds instead of three.
      - node - a machine keeps its own names in ``/etc/hosts``, and the collection's
        lines survive cloud-init's ``manage_etc_hosts``.
      - site - a new node no longer gets the public address of its default route when
        the inventory points to its private network. Existing nodes keep their addresses.
      - site - refuses to drop fields that were set by hand in containerd's ``config.toml``,
        and prints the inventory lines that keep them.
      - site - waits for a ``kubeadm join`` that a killed run has left running, and
        completes interrupted package installations.
      - verify - reports each check when all API servers are down, instead of refusing
        to run.
      known_issues:
      - External etcd and an external CA are not supported, and no playbook replaces
        a CA.
      - Only Debian in containers has been tested, and no test has run Calico itself.
      major_changes:
      - Every playbook prints its plan, and refuses unsuitable machines, invalid settings
        and blocked ports before it changes anything.
      - '``cluster_security_profile: hardened`` enables an audit log, Pod Security,
        encryption at rest, signed kubelet serving certificates and stricter TLS.'
      - etcd_defragment - new playbook that defragments one etcd member at a time.
      - reboot - new playbook that drains and reboots nodes one at a time, optionally
        with operating system updates.
      - reconfigure - new playbook that applies changed flags, kubelet and kube-proxy
        settings, labels and taints, and rolls a node back if a component does not
        start.
      - remove_node, reset - new playbooks that remove a node, running or dead, or
        the whole cluster.
      - renew_certificates - new playbook that renews certificates, also after they
        have expired.
      - rotate_encryption_key - new playbook that encrypts Secrets at rest with ``cluster_encryption_keys``
        or a KMS, and rotates the key.
      - snapshot, restore - new playbooks that write an encrypted backup, and restore
        it on the same or new machines. ``cluster_snapshot_schedule`` schedules etcd
        snapshots on the control planes.
      - upgrade - new playbook that upgrades Kubernetes and containerd one node at
        a time, also across several minor versions (``cluster_upgrade_path``).
      minor_changes:
      - A host in both ``control_planes`` and ``workers`` becomes a control plane
        without the taint.
      - Files that the collection has no record of writing are copied to ``/var/lib/quorum.kubeadm/backups``
        before they are replaced.
      - Inputs are converted like module options, so INI inventories and ``-e name=value``
        work.
      - Kubernetes settings - new inputs ``cluster_kubeadm_config``, ``cluster_kubeadm_node_config``,
        ``cluster_kubeadm_patches``, ``cluster_files``, ``cluster_node_labels`` and
        ``cluster_node_taints``.
      - Network - ``cluster_firewall`` opens the cluster's ports in firewalld, ufw
        or nftables, ``cluster_http_proxy`` sets a proxy for containerd and package
        managers, and ``cluster_pod_network_timeout`` allows a slow pod network more
        time.
      - New roles ``control_plane_files``, ``etcd_snapshots``, ``firewall``, ``kubeadm_patches``,
        ``kubelet_certificates``, ``measured``, ``node_maintenance``, ``node_reset``
        and ``reboot``.
      - Security - new inputs ``cluster_audit_log``, ``cluster_audit_policy``, ``cluster_authentication_config``,
        ``cluster_authorization_config``, ``cluster_admission_config``, ``cluster_kubelet_serving_certificates``
        and ``cluster_statistics_certificate``.
      - Task names and messages are reworded, and the manual has one page for each
        topic (``docs/README.md``).
      - The code in ``module_utils`` and ``plugin_utils`` is in private packages.
        The old import paths are redirected.
      - The roles ``kubeadm_init``, ``control_plane_join`` and ``worker_join`` also
        accept kubeadm's complete documents. Their inputs of 0.1.0 keep working.
      - containerd - new inputs ``cluster_containerd_config`` and ``cluster_registry_mirrors``.
        Files in ``/etc/containerd/conf.d`` are imported, and ``site`` restarts containerd
        on one node at a time.
      - drill - new overload faults ``api_server_slow``, ``api_servers_overloaded``
        and ``etcd_disk_slow``. The faults ``holder_*`` are now called ``active_router_*``;
        the old names keep working.
      - site - registers a node again whose Node object was deleted, and shows kubeadm's
        configuration with ``--check --diff``.
      - site, verify - report where the cluster differs from the inventory, and which
        playbook applies the difference.
      - verify - also checks certificate expiry, etcd's size and alarms, scheduled
        snapshots and encryption at rest.
      release_summary: 'The collection now maintains the clusters that it builds:
        upgrades, changed settings, certificates, reboots, node removal, backup and
        restore.


        To update a cluster that 0.1.0 built, keep your inventory and:


        1. Read the porting guide below.

        2. Run ``quorum.kubeadm.site`` without ``--limit``, first with ``--check --diff``.
        It updates the configuration of HAProxy and keepalived, and installs a health
        reporter on the control planes.

        3. Run ``quorum.kubeadm.reconfigure`` when convenient. It restarts the API
        servers one at a time with ``--shutdown-watch-termination-grace-period=10s``,
        which shortens their shutdown from 30 seconds to 5. Until then, ``site`` and
        ``verify`` report the flag as drift.

        '
      security_fixes:
      - Your own inventories in a clone's ``inventories`` directory, with their vaults,
        are no longer included when the collection is built or installed from that
        clone. Check tarballs that you built from 0.1.0.
      - haproxy - the password of the statistics page and the key for health checks
        no longer reach the journal of the hosts. Change them if others could read
        it.
    fragments:
    - 0.2.0.yml
    modules:
    - description: Hand the virtual IP of this host over before the host is worked
        on, and let it take part again afterwards
      name: address_handover
      namespace: ''
    - description: Have apt know a repository, beside whatever it knows already
      name: apt_source
      namespace: ''
    - description: Find ports of other hosts that a firewall closes
      name: closed_ports
      namespace: ''
    - description: Tell what a host of the cluster is, as far as a plan has to know
      name: cluster_host_info
      namespace: ''
    - description: Refuse a procedure that would lose settings of the nodes
      name: cluster_preservation
      namespace: ''
    - description: Determine what a reconfiguration has to do on each node
      name: cluster_reconfiguration
      namespace: ''
    - description: Say at the end of a run what was done
      name: cluster_summary
      namespace: ''
    - description: Say which nodes a procedure visits, and in which order
      name: cluster_visits
      namespace: ''
    - description: Tell containerd where to pull the images of registries from
      name: containerd_registries
      namespace: ''
    - description: Require that a machine is dead
      name: dead_machine
      namespace: ''
    - description: Put load on the API servers during a drill
      name: drill_load
      namespace: ''
    - description: Wait until the API server of this host encrypts by the file that
        it has
      name: encryption_in_force
      namespace: ''
    - description: Let the etcd member of this host give back the space that its database
        does not use
      name: etcd_defragment
      namespace: ''
    - description: Let another member lead etcd
      name: etcd_leader
      namespace: ''
    - description: Take a snapshot of etcd on a control plane, and verify it
      name: etcd_snapshot
      namespace: ''
    - description: Copy the administrator's kubeconfig to the controller
      name: fetch_kubeconfig
      namespace: ''
    - description: Read or write a part of a large file
      name: file_part
      namespace: ''
    - description: Open ports of a host in its firewall
      name: host_firewall
      namespace: ''
    - description: Complete packages whose installation was killed
      name: interrupted_packages
      namespace: ''
    - description: Renew the certificates of a node
      name: kubeadm_certificates
      namespace: ''
    - description: Replace the documents in kubeadm's ConfigMaps
      name: kubeadm_config_maps
      namespace: ''
    - description: Compare the files of kubeadm on a node with what it would write
      name: kubeadm_files
      namespace: ''
    - description: Pull the images of a version of Kubernetes before they are needed
      name: kubeadm_images
      namespace: ''
    - description: Bring a node of a living cluster to other settings
      name: kubeadm_reconfigure
      namespace: ''
    - description: Make the first control plane of a cluster that is restored
      name: kubeadm_restore
      namespace: ''
    - description: Upgrade what kubeadm manages on a node
      name: kubeadm_upgrade
      namespace: ''
    - description: Write what a living cluster keeps of kubeadm's documents
      name: kubeadm_upload
      namespace: ''
    - description: Let a kubelet whose client certificate has expired request a new
        one
      name: kubelet_bootstrap
      namespace: ''
    - description: Reboot a machine, by itself or by a command on the controller
      name: machine_reboot
      namespace: ''
    - description: Require that a cluster goes on without one of its nodes
      name: maintenance_gate
      namespace: ''
    - description: Report what hosts cannot reach, once for all of them
      name: network_report
      namespace: ''
    - description: Move the pods of a node away before it is worked on, and let pods
        back afterwards
      name: node_drain
      namespace: ''
    - description: Set labels and taints of a node
      name: node_marks
      namespace: ''
    - description: Let a node register again with a cluster that has lost it
      name: node_registration
      namespace: ''
    - description: Take Kubernetes off a host
      name: node_reset
      namespace: ''
    - description: Wait until a node serves again after it was worked on
      name: node_serving
      namespace: ''
    - description: Write all objects of some resources anew, so that they are encrypted
        by the present key
      name: object_rewrite
      namespace: ''
    - description: Let the package manager of a host go through an HTTP proxy
      name: package_proxy
      namespace: ''
    - description: Let one procedure at a time work on a cluster
      name: procedure_lease
      namespace: ''
    - description: Print what a procedure cost those who used the cluster meanwhile
      name: procedure_report
      namespace: ''
    - description: Take a server out of the HAProxy on this host for a while, and
        put it back
      name: proxy_server
      namespace: ''
    - description: Stop a control plane that is replaced, and keep what it had
      name: replaced_control_plane
      namespace: ''
    - description: Test whether a host reaches its package repositories
      name: repository_probe
      namespace: ''
    - description: Wait until nothing of a run that died is at work on this host any
        more
      name: run_processes
      namespace: ''
    - description: Read the keys that all control planes of a cluster share
      name: shared_keys
      namespace: ''
    - description: Write an archive on the controller that a cluster can be restored
        from
      name: snapshot_archive
      namespace: ''
    - description: Let the components of a control plane run with the files that they
        read
      name: static_pods
      namespace: ''
    - description: Test whether VRRP packets pass between hosts
      name: vrrp_probe
      namespace: ''
    plugins:
      filter:
      - description: Merge fields into containerd's configuration
        name: containerd_config
        namespace: null
      - description: Find the nodes on which a restart of containerd was deferred
        name: containerd_restarts
        namespace: null
      - description: The rounds of a drill
        name: drill_rounds
        namespace: null
      - description: Make the file by which an API server encrypts
        name: encryption_files
        namespace: null
      - description: Which visits of nodes did not end as they should
        name: failed_visits
        namespace: null
      - description: The hosts for which a play has work
        name: planned_hosts
        namespace: null
      - description: Which nodes stand after a procedure
        name: standing
        namespace: null
      - description: How many workers a procedure visits at the same time
        name: visited_at_once
        namespace: null
      - description: Why a task has failed
        name: why_failed
        namespace: null
      lookup:
      - description: The hosts of the cluster as the pattern of a play
        name: cluster_hosts
        namespace: null
    release_date: '2026-12-26'
