ancestor: null
releases:
  0.1.0:
    changes:
      known_issues:
      - There are no playbooks yet that upgrade a cluster or remove a node.
      major_changes:
      - A load balancer is tested before anything on any host is changed, and the
        message says which setting is probably wrong (``cluster_balancer_test``).
      - A lost machine is replaced by a new one of the same name in one run.
      - A node can join at any time, with ``--limit`` naming only that node. Other
        hosts are read, but not changed.
      - A planned move of the virtual IP affects only requests in flight, and an API
        server stops gracefully when its machine shuts down.
      - A single fault interrupts the virtual IP for at most a second, by a documented
        model; timings that could cost more than ``cluster_failover_budget`` are refused.
      - Four types of endpoint, ``vip``, ``load_balancer``, ``node_local`` and ``external``;
        ``docs/install/endpoints.md`` has a picture of each.
      - The drill, ``playbooks/drill.yml``, injects faults into a cluster's endpoint,
        measures the outages, and writes an HTML report.
      release_summary: The first release. ``ansible-playbook site.yml`` builds a highly
        available Kubernetes cluster on bare machines, on premises behind a virtual
        IP that keepalived moves and HAProxy on the control planes or on machines
        of their own, in a cloud behind its load balancer, or with HAProxy on every
        node.
    fragments:
    - 0.1.0.yml
    modules:
    - description: Apply Kubernetes objects with server\-side apply, and report which
        changed
      name: apply_manifests
      namespace: ''
    - description: Run a temporary listener on the API server's port
      name: balancer_listener
      namespace: ''
    - description: Test which backends answer through a load balancer
      name: balancer_probe
      namespace: ''
    - description: Report which backends a load balancer reaches
      name: balancer_verdict
      namespace: ''
    - description: Install files from a bundle on a node
      name: bundle_files
      namespace: ''
    - description: Import the images of a bundle into containerd
      name: bundle_images
      namespace: ''
    - description: Gather facts about a cluster from one of its control planes
      name: cluster_info
      namespace: ''
    - description: Validate the inputs of a cluster and plan the steps for each host
      name: cluster_plan
      namespace: ''
    - description: Report the results of a cluster's verification
      name: cluster_verdict
      namespace: ''
    - description: Write the configuration files of a service, and reload it
      name: config_files
      namespace: ''
    - description: Create or delete temporary credentials for the clients of a drill
      name: drill_access
      namespace: ''
    - description: Inject a temporary fault on a host
      name: drill_fault
      namespace: ''
    - description: Wait until a cluster is healthy enough for a drill
      name: drill_health
      namespace: ''
    - description: Measure the availability of a cluster's endpoint in the background
      name: drill_probe
      namespace: ''
    - description: Save the records of one round of a drill, and print its outage
      name: drill_record
      namespace: ''
    - description: Report the results of a drill
      name: drill_report
      namespace: ''
    - description: Choose the target and the observers for one round of a drill
      name: drill_scene
      namespace: ''
    - description: Read the failure detection timings of HAProxy, keepalived and etcd
      name: drill_timings
      namespace: ''
    - description: Remove a member from etcd
      name: etcd_member
      namespace: ''
    - description: Manage entries in /etc/hosts
      name: hosts_entries
      namespace: ''
    - description: Create or revoke the credentials with which nodes join a cluster
      name: join_credentials
      namespace: ''
    - description: Initialise the first control plane of a cluster
      name: kubeadm_init
      namespace: ''
    - description: Join a control plane or a worker to a cluster
      name: kubeadm_join
      namespace: ''
    - description: Delete the Node object of a failed machine
      name: lost_node
      namespace: ''
    - description: Gather facts about a node
      name: node_info
      namespace: ''
    - description: Configure host names, kernel modules, kernel parameters and swap
        for a Kubernetes node
      name: node_settings
      namespace: ''
    - description: Test a cluster's pod network and DNS with temporary pods
      name: pod_probe
      namespace: ''
    - description: Gather the status of HAProxy and keepalived on a host
      name: proxy_info
      namespace: ''
    - description: Request a page from a TLS server and verify its certificate
      name: tls_probe
      namespace: ''
    - description: Wait until workloads and nodes are ready
      name: wait_for_cluster
      namespace: ''
    plugins:
      callback:
      - description: Print the duration of each play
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
      - description: Select the hosts whose API server is ready
        name: serving
        namespace: null
      lookup:
      - description: The objects of Kubernetes manifests on the controller
        name: manifest_documents
        namespace: null
    release_date: '2026-11-23'
  0.10.0:
    changes:
      bugfixes:
      - With ``cluster_endpoint_type`` ``node_local``, the size of the plan grew with
        the square of the number of nodes.
      minor_changes:
      - The shipped ``ansible.cfg`` sets ``internal_poll_interval = 0.01``. Add it
        to a configuration of your own to save CPU time on the controller.
      - kubernetes - the entry point ``prepare`` also installs a bundle's crictl.
      - site - the roles are evaluated once for all workers that are alike. Each host
        is still compared in every run.
      - site - the workers of a new cluster are prepared while the endpoint and the
        first control plane start. If a worker fails, the first control plane may
        therefore be initialised already; repeat the run.
      - upgrade, reconfigure - a node is out of service for fewer tasks.
      release_summary: Runs need less CPU time and memory on the controller, above
        all in large clusters.
    fragments:
    - speed.yml
    modules:
    - description: Evaluate a task file once for workers that are alike
      name: worker_expectations
      namespace: ''
    plugins:
      lookup:
      - description: Render a template of a role
        name: role_template
        namespace: null
    release_date: '2026-12-28'
  0.11.0:
    changes:
      bugfixes:
      - Turning on IPv6 forwarding no longer deletes a default route that was learned
        from a router advertisement.
      - '``cluster_scope`` lists the workers of a new cluster under ``nodes`` again,
        and ``tasks/endpoint/proxies.yml`` creates the CA if there is none.'
      major_changes:
      - Clusters can have IPv6 alone, or both families with either one first. ``cluster_endpoint_second_address``
        adds a virtual IP of the other family.
      - '``cluster_charts`` installs Helm releases from a repository, an OCI registry,
        a directory or the bundle.'
      - '``cluster_pod_network`` accepts ``cilium`` and ``flannel``.'
      minor_changes:
      - A downloaded bundle contains Helm.
      - A procedure's report names the errors of failed requests.
      - The plan refuses to replace the pod network of a running cluster.
      release_summary: IPv6 and dual stack, Helm charts, Cilium and Flannel.
      security_fixes:
      - With ``-vvv`` or more, Ansible's SSH connection printed what modules had returned
        to ``fetch_kubeconfig``, ``snapshot_archive``, ``etcd_authority`` and other
        actions that handle secrets. If you have kept or shared such output, treat
        the administrator's kubeconfig and the cluster's keys in it as disclosed.
    fragments:
    - network.yml
    modules:
    - description: Install, upgrade and uninstall Helm releases
      name: helm_releases
      namespace: ''
    release_date: '2026-12-28'
  0.12.0:
    changes:
      major_changes:
      - The playbook ``monitoring`` writes a scrape configuration, alert rules and
        a Grafana dashboard. With ``drill_prometheus``, the drill tests the alerts.
      - '``cluster_metrics_networks`` exposes the metrics of etcd, the controller
        manager, the scheduler, kube-proxy and the collection to named networks.'
      - '``cluster_snapshot_destination`` uploads encrypted archives to S3 or a directory
        on a schedule. ``restore`` takes their URL, or ``newest``.'
      minor_changes:
      - A killed scheduled snapshot blocks the other control planes for one minute
        instead of 15.
      - An upgrade from a bundle copies kubelet and kubectl to a node before it is
        drained.
      release_summary: Metrics, alerts and a dashboard; encrypted backups in S3.
    fragments:
    - monitoring.yml
    modules:
    - description: Ask Prometheus which alerts a fault has raised
      name: drill_alerts
      namespace: ''
    objects:
      role:
      - description: Expose a host's metrics to Prometheus
        name: metrics
        namespace: null
      - description: Upload encrypted archives of the cluster on a schedule
        name: snapshot_uploads
        namespace: null
    plugins:
      lookup:
      - description: List the files of one of the collection's services
        name: host_program
        namespace: null
    release_date: '2026-12-28'
  0.13.0:
    changes:
      minor_changes:
      - Modules keep their compiled code in ``/run/quorum.kubeadm.bytecode`` on each
        host, also in check mode. ``docs/design/speed.md`` says how to turn
        that off.
      - node_maintenance - ``node_maintenance_patience`` applies to all proxies at
        once, instead of to one after the other.
      - proxy_server - the new state ``draining`` stops new connections without waiting,
        and returns the number of open ones as ``remaining``.
      release_summary: Faster tasks and shorter maintenance of each node.
    fragments:
    - speed.yml
    release_date: '2026-12-28'
  0.14.0:
    changes:
      bugfixes:
      - A drain no longer evicts pods that cannot come back, for example because of
        a dead webhook, a new policy, or a deleted ConfigMap or claim.
      - A node with two of Rook's OSDs is no longer refused by ``upgrade`` and ``reboot``,
        and ``skip_drain`` is not advised for such pods.
      - Archives can be uploaded to and restored from a bucket whose default encryption
        is KMS.
      - Flannel no longer takes the virtual IP as the tunnel address of a node with
        DHCP, and needs no IPv6 default route in a dual-stack cluster. The next ``site``
        restarts its pods. If you set ``flannel.args``, add the flags in ``docs/configuration/pod-network.md``.
      - If the repository of an unmaintained minor version has an expired key, the
        same key is taken from a later version's. An installed key is no longer replaced
        by a copy that expires sooner.
      - The example of AWS's cloud controller manager has the instance tag, the tolerations
        and the image version that it needs.
      - The login of a chart on Docker Hub is used.
      - The plan reports an unreachable host also under a strategy that replaces module
        execution, such as Mitogen.
      - '``reconfigure`` and ``change_endpoint`` keep kube-proxy''s ``minReadySeconds``
        and ``maxUnavailable``.'
      - '``site`` keeps edited fields of a pod network that comes from a manifest,
        and refuses to upgrade a Helm release over edits made with ``kubectl`` or
        ``helm upgrade``. ``-e discard_settings=yes`` overwrites them. ``verify``
        and ``adopt`` list them.'
      - '``upgrade`` and ``reconfigure`` keep edits of the objects of CoreDNS and
        kube-proxy, such as a memory limit, which they used to reset silently. ``adopt``
        and ``verify`` name them. ``kubectl -n kube-system rollout history deployment/coredns
        --revision=NUMBER`` shows what earlier runs have replaced.'
      - '``upgrade`` finds a Corefile or a CoreDNS that kubeadm cannot migrate before
        it changes anything. ``cluster_ignore_preflight_errors`` accepts ``CoreDNSUnsupportedPlugins``
        and ``CoreDNSMigration``.'
      - adopt - ``cluster_calico_image_registry`` was too short or missing. In an
        inventory that ``adopt`` has written, check that it has all of calico-node's
        image before ``/node:``.
      - drill, measured - show why the clients' account could not be created, which
        ``no_log`` had hidden.
      - haproxy - a control plane that is starved of processor time keeps its connections.
        Its etcd member or API server was taken for stopped after a few seconds without
        an answer. Run ``site`` to update the health reporters and the proxies.
      - haproxy - a failing check of a KMS plugin or of ``--etcd-servers-overrides``
        closes the connections of an API server only after 30 seconds, since these
        checks also time out under load.
      - metrics - ``QuorumEtcdNoLeader`` no longer fires for a healthy external etcd
        without a usable JSON gateway.
      - remove_node - refuses the host whose own address or name is the endpoint;
        run ``change_endpoint`` first. Other procedures that visit this host announce
        the downtime.
      - remove_node, reset - the paths of ``cluster_files`` are deleted only on control
        planes, where they were written.
      - restore - settings made by hand in containerd's ``config.toml`` no longer
        refuse the run; containerd is left as it is on such hosts.
      - restore, remove_node, site - a finalizer on a Node no longer ends the run
        with a timeout. ``restore`` puts it back on the Node that joins again. When
        a node is removed or replaced, finalizers are removed after 60 seconds, and
        named.
      - restore, renew_certificates - a dead or unreachable admission webhook, or
        a policy that denies, no longer stops a restore or the renewal of expired
        certificates. Their requests are exempt by a temporary match condition, and
        the run names the rules. If a restore has stopped on such an error, run it
        again.
      - rotate_encryption_key - **the old key could be removed while objects still
        needed it**, such as a Secret whose namespace had been removed by force, before
        Kubernetes 1.37. An API server that restarts then does not become ready. **If
        you have ever rotated a key or turned encryption off, check before the next
        restart:** ``rotate_encryption_key --check`` names the affected objects, or,
        if encryption is off by now, ``ansible cp1 --become -m quorum.kubeadm.stored_encryption``.
        A list of Secrets proves nothing, since it can come from the API server's
        cache. Keep old keys and archives until then; "Objects whose key is gone"
        in docs/configuration/encryption.md has the repair. A key or provider is now
        removed only if etcd's own data show that nothing is stored with it, also
        by ``reconfigure`` and ``upgrade``.
      - rotate_encryption_key - it said that all snapshots contain the old key. Only
        archives do; keep the key as long as earlier scheduled snapshots.
      - site - a new cluster could be initialised into another cluster's external
        etcd if etcd's JSON gateway was off or refused the request. ``kubectl get
        nodes`` then shows the nodes of both. etcd is now also read by gRPC, and one
        that cannot be read is refused.
      - site - an only control plane whose etcd manifest had been moved away was taken
        for an interrupted join, and reset. That is refused. When an unfinished ``kubeadm
        init`` is reset, etcd's data and the keys are kept in ``/var/lib/quorum.kubeadm/replaced``.
      - snapshot - archives lacked your own EncryptionConfiguration if the API server
        mounts it at another path than the host has it.
      - snapshot - no longer deletes the archives of another cluster of the same name,
        nor the new archive if others have a later date.
      - terminal callback - a warning no longer repeats the name of its host.
      - verify - a check that had nothing to look at no longer passes. A cluster without
        workers, or with one node, has no line about workers or about connections
        between nodes.
      - verify - pods that are not admitted, a denied ``exec`` and a NetworkPolicy
        are no longer reported as faults of the pod network. Those lines say that
        they could not run, and do not fail the run.
      - verify, drill - results are reported even if the cleanup fails, and those
        of ``verify`` even if the Helm releases cannot be inspected.
      - verify, drill, measured - use an existing namespace if a temporary one is
        not admitted, or if an unavailable API would block its deletion.
      minor_changes:
      - Every plan names copies among a member's static pod manifests, such as ``kube-scheduler.yaml.bak``.
        ``upgrade`` and ``reconfigure`` refuse a node whose kubelet runs a copy in
        place of kubeadm's file.
      - Inventory files that Ansible misreads because of a byte-order mark or UTF-16
        are named. Manifests, kubeadm patches, ``.helmignore`` and age identities
        are read in these encodings, and the CA of a mirror, chart or bucket may have
        the mark.
      - 'New options: ``edits`` of ``apply_manifests``, with ``calico_edits`` and
        ``manifests_edits`` in the roles, and ``discard_edits`` of ``helm_releases``.'
      - Procedures try their evictions, the replacements of the evicted pods, and
        kubeadm's objects by dry runs before any change, and quote what the API server
        refuses. ``-e ignore_admission=yes`` overrides the refusal.
      - The new inputs ``cluster_probe_namespace`` and ``cluster_probe_labels`` get
        the pods of ``verify``, the measuring clients and the drill past admission
        policies. The roles ``measured`` and ``drill`` and the module ``pod_probe``
        have matching options.
      - cluster_info - with the new option ``obstacles_only``, the facts about drains
        no longer grow with the number of pods. Plans of large clusters are faster.
      - drill - the new overload fault ``control_plane_starved`` limits the processor
        time of a whole control plane, etcd included.
      - node_drain - keeps the last ready pod of a webhook that has to admit its own
        pods until another one is ready, and quotes the Event of a pod that stays
        down.
      - remove_node, site - removing a node that has local PersistentVolumes, or giving
        its name to a new machine, now needs ``-e abandon_local_volumes=yes``. The
        refusal names the volumes and their claims, and so does ``reset``. If you
        removed such a node earlier, its pods are Pending and ``kubectl describe pv``
        still names it; the files stay on its disk.
      - rotate_encryption_key - objects that a webhook, a policy or a missing namespace
        keeps from being rewritten are named before any change.
      - verify - new lines name unavailable APIServices and admission webhooks that
        are down. They fail the run, except for a webhook that fails open.
      release_summary: Procedures work on clusters with applications, volumes, webhooks
        and policies. **If you have ever rotated an encryption key, run the check
        that is described under Bugfixes before an API server restarts.**
    fragments:
    - admission.yml
    - edits.yml
    - irreversible-steps.yml
    - probes.yml
    - recovery.yml
    - starved.yml
    - summary.yml
    - upstream-mismatches.yml
    modules:
    - description: Find by dry runs what the API server would refuse during a procedure
      name: admission_info
      namespace: ''
    - description: Read the state of a cluster's APIServices and admission webhooks
      name: api_extension_info
      namespace: ''
    - description: Refuse a run whose requests the API server would refuse
      name: cluster_admission
      namespace: ''
    - description: Compare a manifest with the edits in the cluster
      name: manifest_edits_info
      namespace: ''
    - description: Exempt the recovery of a cluster from admission webhooks and policies
      name: recovery_exemptions
      namespace: ''
    - description: Check in etcd that no object needs an encryption key that is about
        to be removed
      name: stored_encryption
      namespace: ''
    plugins:
      filter:
      - description: Find the encryption providers that an API server gets with new
          files
        name: changed_encryption
        namespace: null
      - description: Return the names of the Nodes of hosts
        name: node_names
        namespace: null
    release_date: '2026-12-29'
  0.15.0:
    changes:
      bugfixes:
      - Check mode, ``adopt`` and ``verify`` no longer write the bytecode cache on
        hosts.
      - On a fast machine, ``upgrade`` could return a control plane to service just
        before its new kubelet restarted the static pods.
      - One late answer of etcd no longer fails the move of its leadership, or makes
        a plan or ``verify`` call a member unhealthy.
      - The clients of procedures and of the drill could not start, or did not check
        for lost writes, if the cluster needed more than two seconds for a request.
      - The sample inventories said that ``cluster_kubernetes_version`` can be deleted.
        If you did, set it again, because the default may change with a release.
      - '``make demo`` and ``make test`` use the same pod network and etcd whether
        Kubernetes is downloaded or compiled. ``make test`` failed with a download.'
      - '``make_bundle.py`` refuses a ``calico.yaml`` that was cut off, ends a stalled
        pull, and reads the images of a Docker with containerd''s image store.'
      - '``verify`` warns, and no longer fails, if HAProxy passes an API server over
        only because its health checks are late.'
      - kubeadm_init, kubeadm_join - before an unfinished node is reset, its API server
        gets 20 seconds instead of 2 to show that it serves other nodes or pods.
      - site - the comparison that skips unchanged hosts follows Ansible's precedence
        of variables. It could skip a host on which ``set_fact`` had changed a variable
        of a role.
      - site, upgrade, restore - a refused input stops the plan before it downloads
        a manifest, the index of a repository or an archive.
      - terminal callback - a warning about the cluster, such as one about admission,
        no longer begins with the name of a control plane.
      minor_changes:
      - In a clone, ``make check``, ``make build`` and ``make docs`` need only Python
        and make, and no longer root, Docker or a bundle.
      - Playbooks refuse to start on an ansible-core that would print secrets, or
        that lacks a private interface which the collection needs.
      - The lab and ``make_bundle.py`` take mirrors of files and registries from ``QUORUM_MIRRORS``.
      - The lab says at once if its host cannot run it, and what to do instead.
      - The links and pictures of the READMEs work in a clone. ``docs/reference/tested.md``
        lists what is tested, and what has not run.
      - The new input ``cluster_bytecode_cache`` turns off the cache in ``/run/quorum.kubeadm.bytecode``,
        for all hosts or for some.
      - The report also counts failed writes and connections that were still open
        when their API server began to stop, and names the failed checks of ``/readyz``.
      - The report of a rolling procedure tells a slow cluster from a failing endpoint.
        Its clients also send control requests directly to the API servers, and a
        request that was only late while those were slow too is shown apart, and no
        longer counted in ``lost`` and ``lost_twice``.
      - drill - if the virtual IP moves during a fault that must not move it, the
        report says whether the active router was paused, or its keepalived waited
        for a processor or was blocked, and quotes its log. The fault still fails.
      - site - the summary lists what the run has corrected, or in check mode would
        correct. The JSON result has it as ``corrections``.
      - terminal callback - a phase that neither changed anything nor failed prints
        no line.
      release_summary: Reports tell a slow cluster from a failing endpoint.
    fragments:
    - bytecode-cache.yml
    - control-requests.yml
    - drill-stalls.yml
    - lab-download.yml
    - make-check.yml
    - manual.yml
    - private-interfaces.yml
    - slow-unfinished-node.yml
    - summary.yml
    - terminal.yml
    modules:
    - description: Record when keepalived cannot run during a drill
      name: drill_stalls
      namespace: ''
    release_date: '2026-12-29'
  0.16.0:
    changes:
      minor_changes:
      - A drain gives running Jobs ``cluster_drain_job_timeout`` seconds to finish.
        ``cluster_drain_timeout`` begins again whenever a pod leaves.
      - Nodes that a run has yet to drain have the taint ``quorum.kubeadm/drain-pending:PreferNoSchedule``,
        so that evicted pods prefer the nodes that are done.
      - Rolling procedures measure the URLs in ``cluster_measure_urls`` as they do
        the API.
      - Rolling procedures visit workers in waves instead of fixed batches. ``cluster_workers_at_once``
        is the upper limit; each wave is in one zone, leaves room for the evicted
        pods, and stays within what workloads and PodDisruptionBudgets tolerate.
      - The report of a rolling procedure, and its JSON, name each Service that was
        without a ready endpoint, when and for how long. The row of such a visit begins
        with ``!``. While they run, the measuring clients have a ClusterRole to list
        and watch EndpointSlices.
      - With ``cluster_drain_replace_first``, a Deployment of one replica gets its
        replacement before its pod is evicted.
      - node_drain - keeps each workload serving without a PodDisruptionBudget, waits
        for the pods of operators and for CSI volumes to be detached, and notices
        an unschedulable replacement early. New options are ``wave``, ``job_timeout``,
        ``replace_first`` and ``interrupted``.
      - reboot, upgrade - after a cluster's only control plane, the run waits a minute
        before it drains a worker, so that operators and kube-proxy have reconnected.
      - reboot, upgrade, remove_node - the plan lists what will be interrupted, also
        in check mode. The result file has the whole list as ``interruptions``.
      - reboot, upgrade, remove_node - whether pods under a budget have another node
        is also judged by affinity, volumes, host ports and free resources.
      - remove_node - waits for the evicted pods before it resets a machine, also
        the last one. If they do not run, a repeated run waits again; the message
        says how to continue without them.
      - rolling procedures - ``-e stop_after=N`` and ``-e stop_before=TIME`` stop
        a run cleanly. The JSON result has the new key ``stopped``.
      - rolling procedures - ``cluster_gates`` lists commands and ``kubectl wait``
        conditions that must hold before the first wave and after each.
      - rolling procedures - ``cluster_hook_before_drain`` and ``cluster_hook_after_return``
        run your own task files around each node.
      - upgrade - healthy installations of CloudNativePG and Longhorn no longer need
        ``upgrade_despite_budgets``.
      - verify - warns if etcd would lose its quorum with one zone.
      release_summary: 'Applications stay up through reboots, upgrades and removals:
        drains wait for replacements, workers go in waves, gates and hooks surround
        them, and the plan and the report name what is interrupted.'
    fragments:
    - gates.yml
    - interruptions.yml
    - paced-drain.yml
    - report-services.yml
    - summary.yml
    - waves.yml
    modules:
    - description: Choose the hosts of a procedure's next wave
      name: cluster_wave
      namespace: ''
    - description: Run the command of a gate once
      name: gate_command
      namespace: ''
    - description: Record that a node's hook after the return has yet to run
      name: pending_hook
      namespace: ''
    - description: Wait for the gates, and decide whether a rolling procedure goes
        on
      name: wave_check
      namespace: ''
    - description: Find nodes that can be out of service together
      name: wave_info
      namespace: ''
    - description: Find what the maintenance of nodes would interrupt
      name: workload_info
      namespace: ''
    plugins:
      filter:
      - description: Return the sizes of the groups from which waves are chosen
        name: wave_group_sizes
        namespace: null
    release_date: '2026-12-29'
  0.17.0:
    changes:
      bugfixes:
      - A run that loses a host, or fails outside the visit of a node, now says how
        to continue.
      - An alarm CORRUPT that names no member made the modules that read etcd's alarms
        fail.
      - Commands on the hosts that had no timeout, such as an import of images into
        a containerd that hangs, now end after an hour.
      - If most hosts were slow to answer, the plan could report the correct clock
        of a quick one as behind, and refuse the run.
      - Under the alarm NOSPACE, the module ``etcd_defragment`` never compacted, and
        could succeed while the alarm was still raised. It now compacts, defragments
        all members, clears the alarm and tests a write, or fails and names the largest
        resources.
      - '``upgrade``, ``reconfigure``, ``renew_certificates`` and ``reboot`` with
        updates could stop a member of etcd although another one had failed since
        the node''s drain, which cost the quorum. They now check again just before
        the member stops.'
      - bundles - a host is refused before any change if the bundle's programs are
        for another architecture.
      - bundles - images are pinned, so that the kubelet's garbage collection does
        not delete what cannot be pulled again. On an existing cluster, the next ``site``
        pins them without a restart. ``upgrade`` unpins those that are superseded.
      - node_info - a damaged CA certificate, manifest, kubeconfig or kubelet configuration
        no longer makes the module fail on a member.
      - restore - an uploaded archive is decrypted in Ansible's local temporary directory
        unless ``TMPDIR`` is set, and no longer in ``/tmp``, which may be small or
        in memory. A full disk is no longer reported as a damaged archive.
      - site - a member that has lost a manifest or its ``kubelet.conf`` is no longer
        taken for a worker, or for an unfinished node that has to be reset.
      minor_changes:
      - A bundle can contain the distribution's packages with their dependencies (``cluster_bundle_systems``),
        so that hosts need no repository.
      - The Lease records the options of a rolling procedure, so that ``verify`` and
        ``repair`` can print the command that continues it.
      - The lab's ``make_bundle.py`` downloads with that playbook, and needs ansible-core
        and skopeo instead of Docker.
      - The new playbook ``bundle`` fetches the programs, images, manifests and charts
        of an inventory for amd64 and arm64, without root, Docker or access to the
        hosts, and can push the images to a registry. See ``cluster_bundle_architectures``,
        ``cluster_bundle_images`` and ``cluster_bundle_mirrors``.
      - The new playbook ``quorum.kubeadm.repair`` prints the causes of a broken cluster,
        each with its evidence, remedy and cost. With ``-e repair=CLUSTER_NAME`` it
        applies the remedies and verifies the cluster. It needs no API server.
      - The new playbook ``support_archive`` writes versions, the plan, states and
        bounded logs of all hosts into one file, and removes secrets from them.
      - The plan of ``upgrade`` names the workloads that use a feature which a minor
        version on its path removes, such as ``gitRepo`` volumes.
      - With ``cluster_firewall`` set to ``nftables``, a host that cannot get that
        package is named before any change.
      - '``repair`` moves a control plane, a worker or a dedicated etcd host that
        came back with another address. Its Node, pods and etcd data stay.'
      - '``repair`` rebuilds an etcd member that is damaged, corrupt, removed or part
        of another cluster, clears the alarm NOSPACE, and continues from a survivor
        if the quorum is lost for good.'
      - '``site``, ``drill`` and the rolling procedures refuse a damaged cluster at
        once and name ``repair``, instead of waiting for a timeout.'
      - '``verify`` prints causes first, each with the failed checks that follow from
        it. The result file has them as ``causes``.'
      - bundles - one bundle can hold several versions and architectures. Charts of
        repositories and manifests of URLs come from it, and what it lacks is named
        before any change. Bundles of earlier releases, which are one directory without ``contents.json``,
        work as before. Only their version, architecture and checksums are checked, and
        charts, URLs and missing images come from the network. Once ``bundle`` has run
        on such a path, hosts use its new directories.
      - cluster_info - reports at once if a ready API server forbids the requests
        of ``admin.conf``, instead of trying again for 90 seconds.
      - lab - ``make conformance`` runs Kubernetes' conformance suite on the demo's
        cluster, also without access to an image registry.
      - repair - creates kube-proxy, CoreDNS, and kubeadm's ConfigMaps, roles and
        bindings again if they were deleted, and names a full or read-only disk, a
        wrong clock and a blocked port. If a cluster does without an add-on and has
        no known replacement, set ``proxy.disabled`` or ``dns.disabled`` in ``cluster_kubeadm_config``.
      - repair - replaces manifests, certificates, keys and kubeconfigs that are missing,
        damaged or expired. Shared keys are copied from a peer.
      - snapshots - all snapshots are read from etcd by gRPC, which needs a fraction
        of the CPU time of its JSON gateway. The next ``site`` updates the programs
        of scheduled snapshots and uploads.
      release_summary: '``repair`` finds the causes of a broken control plane and
        applies their remedies, and ``support_archive`` collects the evidence for
        all others. ``bundle`` fetches what an offline site needs.'
    fragments:
    - bundle-packages.yml
    - bundle-playbook.yml
    - conformance.yml
    - faults.yml
    - large-snapshots.yml
    - offline.yml
    - removed-features.yml
    - repair-address.yml
    - repair-etcd.yml
    - repair-files.yml
    - repair-objects.yml
    - repair.yml
    - summary.yml
    - support-archive.yml
    modules:
    - description: Install the distribution's packages from a bundle
      name: bundle_packages
      namespace: ''
    - description: Make the bundle of an inventory
      name: cluster_bundle
      namespace: ''
    - description: Diagnose a cluster, and choose what a repair does next
      name: cluster_repair
      namespace: ''
    - description: Apply a remedy to the local etcd member
      name: etcd_repair
      namespace: ''
    - description: Move a node or an etcd host to the address that it has now
      name: node_address
      namespace: ''
    - description: Replace a member's damaged manifests, certificates, keys and kubeconfigs
      name: repair_files
      namespace: ''
    - description: Lock out other runs during a repair, with or without an API server
      name: repair_lock
      namespace: ''
    - description: Create kubeadm's deleted objects again
      name: repair_objects
      namespace: ''
    - description: Prepare or write a support archive
      name: support_archive
      namespace: ''
    - description: Read a host's part of a support archive
      name: support_info
      namespace: ''
    - description: Read which images a cluster's workloads use
      name: used_images_info
      namespace: ''
    release_date: '2026-12-30'
  0.18.0:
    changes:
      bugfixes:
      - bundle - a ``cluster_bundle_path`` at which no bundle can be created is refused
        at once, also in check mode.
      - bundle - a registry that cannot be contacted is named once instead of once
        for each image, and a refused push no longer advises a mirror.
      - bundle - with Ansible's default output, the progress reached a pipe or a log
        file only at the end.
      - kubeadm_upgrade - if a node had been upgraded to the same version before,
        a failure could put back the manifests from before that earlier upgrade.
      major_changes:
      - rollback - the new playbook takes back an upgrade on trial, also if no API
        server serves, and patch releases.
      - upgrade - ``-e upgrade_trial=yes`` runs the control plane of the next minor
        version in emulation of the present one. A plain ``upgrade`` finishes it.
      minor_changes:
      - bundle - check mode names the files that would be deleted, and ``bundle_overwrite``
        without ``bundle_push`` causes a warning.
      - bundle - unpacking and archiving no longer hold up other downloads, and an
        image's layers are deleted as soon as its archive has them.
      release_summary: An upgrade can be tried, and taken back without losing a write.
    fragments:
    - bundle-review.yml
    - rollback.yml
    modules:
    - description: Put a control plane on trial of the next minor version, or take
        it back
      name: control_plane_trial
      namespace: ''
    release_date: '2026-12-30'
  0.19.0:
    changes:
      bugfixes:
      - HAProxy's health checks and the collection's TLS clients accept an intermediate
        CA without its root. The next ``site`` restarts the services that report API
        server health and approve kubelet certificates.
      - If the container runtime was down or slow, pods kept running after ``reset``,
        ``remove_node`` and every other reset of a node, because ``kubeadm reset``
        treats that as a warning. Their processes are now killed before etcd's data
        are moved or deleted, and the run fails if one survives.
      - With ``cluster_metrics_networks``, a ``restore`` over a running cluster, or
        a ``site`` that repeats an unfinished init or join, could fail with "Port
        10257 is in use" or "Port 10259 is in use". Both playbooks now wait until
        the metrics exporter has released these ports.
      - restore - if the inventory has a later version than the snapshot, the refusal
        names the snapshot's version instead of advising an upgrade.
      - site - the plan shows the Python modules of a program, such as the metrics
        exporter, as one change instead of listing their paths.
      minor_changes:
      - The playbook ``rotate_ca`` replaces the cluster's CA, etcd's, the front proxy's
        and the service-account key, alone or together. A rotation can be taken back
        until its last stage. The playbook also revives a cluster whose CA has expired.
      - '``cluster_renewal_schedule`` (role ``renewal_timer``) installs a timer that
        renews certificates without a controller, on one control plane at a time.
        ``verify``, the metric ``quorum_renewal_failed`` and the alert ``QuorumRenewalFailed``
        show a failure.'
      - adopt - warns if a CA's file also contains its issuer, which gives sibling
        CAs access to the cluster.
      - haproxy role - the health reporter lets the renewal timer move traffic away
        from its API server. The next run of ``site`` restarts the reporter.
      - restore - archives from before a rotation of a CA or of the service-account
        key are found and restored, with a warning of what they bring back. Workers
        get the restored CA, and pods that hold the replaced CA or tokens are restarted.
        An archive whose CA has expired is refused before anything stops.
      - rotate_ca - lists the pods, tokens, kubeconfigs and CA bundles that still
        depend on an old authority. ``-e restart_pods=yes`` replaces those pods at
        the pace of a drain.
      - site - ``cluster_certificate_authorities`` builds a cluster under your own
        root or intermediate CAs, for the cluster, etcd and the front proxy. The role
        and the module ``kubeadm_init`` take them too.
      release_summary: Clusters can run under your company's CAs, ``rotate_ca`` replaces
        every CA and the service-account key, and a timer renews certificates without
        a controller. Read the security fixes if control planes have local users.
      security_fixes:
      - 'A local user of a control plane could become the cluster''s administrator:
        procedures that renew ``admin.conf`` wrote it over every ``/home/*/.kube/config``
        that differed from it only in its credentials. A copy now needs the administrator''s
        certificate from the cluster''s CA, and its key. Check those files; if one
        has credentials that its owner should not have, remove it and run ``rotate_ca``.'
      - Updating such a copy followed a symbolic link at ``.kube/.config.quorum``
        as root, so a local user could overwrite and own any file. That link is no
        longer followed, and a ``.kube`` that is a link is skipped.
    fragments:
    - after-reset.yml
    - ca-dependents.yml
    - kubeconfig-copies.yml
    - own-ca.yml
    - renewal-timer.yml
    - restore-across-rotation.yml
    - rotate-ca.yml
    - summary.yml
    modules:
    - description: List the pods and objects that depend on an old CA or service\-account
        key
      name: authority_dependents
      namespace: ''
    - description: Replace pods at a pace that keeps their workloads serving
      name: pod_restart
      namespace: ''
    - description: Make nodes and pods work with the CAs and keys of a restored cluster
      name: restored_trust
      namespace: ''
    - description: Provide the keys for a rotation of CAs
      name: rotation_keys
      namespace: ''
    - description: Bring a host to a stage of a rotation of CAs
      name: rotation_stage
      namespace: ''
    objects:
      role:
      - description: Renew a host's certificates on a schedule
        name: renewal_timer
        namespace: null
    plugins:
      filter:
      - description: Let OpenSSL trust intermediate CAs without their root
        name: trust_anchors
        namespace: null
      lookup:
      - description: Read the CAs of :literal:`cluster\_certificate\_authorities`
        name: own_authorities
        namespace: null
    release_date: '2026-12-31'
  0.2.0:
    changes:
      breaking_changes:
      - HAProxy's backend ``patient_api_servers`` is now ``usable_api_servers``. Update
        alerts and dashboards that use ``haproxy_server_status``. The default of ``haproxy_dead_interval``
        is 1000 instead of 300.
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
      - Flags and feature gates are checked against tables generated from each Kubernetes
        release. A flag that the target minor has removed is refused before a build
        or an upgrade.
      - Inputs are converted like module options, so INI inventories and ``-e name=value``
        work.
      - Kubernetes settings - new inputs ``cluster_kubeadm_config``, ``cluster_kubeadm_node_config``,
        ``cluster_kubeadm_patches``, ``cluster_files``, ``cluster_node_labels`` and
        ``cluster_node_taints``.
      - Modules that only serve the playbooks are marked as internal, and keep working
        (``docs/reference/interfaces.md``).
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
    - description: Move the virtual IP off a host before maintenance, and rejoin VRRP
        afterwards
      name: address_handover
      namespace: ''
    - description: Add an APT repository
      name: apt_source
      namespace: ''
    - description: Find TCP ports of other hosts that a firewall blocks
      name: closed_ports
      namespace: ''
    - description: Gather the facts about a host that the plan needs
      name: cluster_host_info
      namespace: ''
    - description: Fail if a procedure would discard settings on the nodes
      name: cluster_preservation
      namespace: ''
    - description: Determine the changes that a reconfiguration makes on each node
      name: cluster_reconfiguration
      namespace: ''
    - description: Print a summary at the end of a run
      name: cluster_summary
      namespace: ''
    - description: Determine which nodes a procedure works on, and in which order
      name: cluster_visits
      namespace: ''
    - description: Configure the registries from which containerd pulls images
      name: containerd_registries
      namespace: ''
    - description: Verify that a machine is down
      name: dead_machine
      namespace: ''
    - description: Put load on the API servers during a drill
      name: drill_load
      namespace: ''
    - description: Wait until the local API server has loaded its encryption configuration
      name: encryption_in_force
      namespace: ''
    - description: Defragment the local etcd member
      name: etcd_defragment
      namespace: ''
    - description: Move etcd's leadership to another member
      name: etcd_leader
      namespace: ''
    - description: Take and verify an etcd snapshot on a control plane
      name: etcd_snapshot
      namespace: ''
    - description: Copy the administrator's kubeconfig to the controller
      name: fetch_kubeconfig
      namespace: ''
    - description: Read or write a part of a large file
      name: file_part
      namespace: ''
    - description: Open ports in a host's firewall
      name: host_firewall
      namespace: ''
    - description: Complete an interrupted package installation
      name: interrupted_packages
      namespace: ''
    - description: Renew the certificates of a node
      name: kubeadm_certificates
      namespace: ''
    - description: Replace the documents in kubeadm's ConfigMaps
      name: kubeadm_config_maps
      namespace: ''
    - description: Compare a node's files with those that kubeadm would write
      name: kubeadm_files
      namespace: ''
    - description: Pull the images of a Kubernetes version in advance
      name: kubeadm_images
      namespace: ''
    - description: Apply new settings to a node of a running cluster
      name: kubeadm_reconfigure
      namespace: ''
    - description: Restore the first control plane of a cluster from a snapshot
      name: kubeadm_restore
      namespace: ''
    - description: Upgrade a node with kubeadm
      name: kubeadm_upgrade
      namespace: ''
    - description: Update kubeadm's ConfigMaps and addons in a running cluster
      name: kubeadm_upload
      namespace: ''
    - description: Replace a kubelet's expired client certificate
      name: kubelet_bootstrap
      namespace: ''
    - description: Reboot a machine, optionally with a command on the controller
      name: machine_reboot
      namespace: ''
    - description: Verify that a cluster stays available without one of its nodes
      name: maintenance_gate
      namespace: ''
    - description: Report the failed network tests of all hosts
      name: network_report
      namespace: ''
    - description: Cordon and drain a node, or uncordon it
      name: node_drain
      namespace: ''
    - description: Set the labels and taints of a node
      name: node_marks
      namespace: ''
    - description: Register a node again after its Node object was deleted
      name: node_registration
      namespace: ''
    - description: Remove Kubernetes from a host
      name: node_reset
      namespace: ''
    - description: Wait until a node is ready after maintenance
      name: node_serving
      namespace: ''
    - description: Rewrite all objects of some resources, to encrypt them with the
        current key
      name: object_rewrite
      namespace: ''
    - description: Configure an HTTP proxy for the package manager
      name: package_proxy
      namespace: ''
    - description: Hold the Lease that allows one procedure at a time on a cluster
      name: procedure_lease
      namespace: ''
    - description: Report the effect of a procedure on the cluster's clients
      name: procedure_report
      namespace: ''
    - description: Drain or enable an API server in the local HAProxy
      name: proxy_server
      namespace: ''
    - description: Reset a control plane before a restore, and keep its data
      name: replaced_control_plane
      namespace: ''
    - description: Test whether a host reaches its package repositories
      name: repository_probe
      namespace: ''
    - description: Wait for the processes of an interrupted run to exit
      name: run_processes
      namespace: ''
    - description: Read the keys that all control planes of a cluster share
      name: shared_keys
      namespace: ''
    - description: Write a backup archive of a cluster on the controller
      name: snapshot_archive
      namespace: ''
    - description: Restart control plane components whose files have changed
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
      - description: List the rounds of a drill
        name: drill_rounds
        namespace: null
      - description: Render an API server's encryption configuration
        name: encryption_files
        namespace: null
      - description: List the nodes on which a procedure failed
        name: failed_visits
        namespace: null
      - description: Select the hosts of a play from the plan
        name: planned_hosts
        namespace: null
      - description: Select the hosts on which a procedure has not failed
        name: standing
        namespace: null
      - description: Return how many workers are maintained at the same time
        name: visited_at_once
        namespace: null
      - description: Return the error message of a failed task
        name: why_failed
        namespace: null
      lookup:
      - description: Return the host pattern of the cluster
        name: cluster_hosts
        namespace: null
      - description: List the connection errors in a host's registered results
        name: lost_connections
        namespace: null
    release_date: '2026-12-26'
  0.20.0:
    changes:
      bugfixes:
      - A control plane component counts as running while any of its threads hangs,
        for example on a disk. Before, ``repair`` could move the data of a killed
        etcd that was still writing.
      - A control plane component gets five minutes for a restart in every procedure,
        and more if kubeadm's ``timeouts.controlPlaneComponentHealthCheck`` has lengthened
        its startup probe.
      - A new etcd member is waited for as long as it receives data, and the timeout
        of a defragmentation grows with the database.
      - A rollback that is only slow no longer returns the node to the version on
        trial.
      - A row of the report with failed requests no longer has the mark of a success,
        and a run that has lost a write fails.
      - Drains and pod restarts repeat a patch or a deletion that an API server forbids
        because it has not read the roles yet.
      - Drains, admission checks, pod restarts and the rewrite of Secrets repeat a
        request that a starting or busy API server refuses.
      - Procedures no longer stop at one closed TLS handshake of a component that
        has just restarted, or at one failed request to etcd, HAProxy or the container
        runtime.
      - Procedures that drain nodes spread CoreDNS over two nodes at their end.
      - The content of the records of unfinished steps and of the keys that ``restore``
        sets aside is synced to the disk.
      - The refusals for a control plane that is lost during a rotation of CAs, or
        during another unfinished procedure, name the commands that replace it.
      - When a procedure moves the VIP, idle connections are reset. Watches stalled
        for up to 30 seconds, during which kube-proxy sent pods to the API server
        that was being restarted.
      - '``site`` spreads CoreDNS whenever all its pods are on one node, and labels
        the nodes that an interrupted run has joined.'
      - '``site``, ``drill``, ``reset`` and ``restore`` take the Lease, and refuse
        to start while a run on another controller holds it. No renewal timer begins
        its turn during them.'
      - etcd_snapshot, etcd_snapshots - a file of yours whose name only begins like
        that of a snapshot is no longer deleted.
      - reconfigure, renew_certificates, etcd_defragment - the VIP stays where it
        is, since HAProxy keeps running. Each move reset the requests in flight. If
        one of them was interrupted with an earlier release, run ``site`` after you
        have completed it, to start keepalived again.
      - remove_node - refuses to remove the last host whose static pod or keepalived
        service can serve the endpoint.
      - remove_node, reset - remove the collection's settings of systemd-networkd,
        the time stamps of its timers, and the metrics file of scheduled snapshots.
      - remove_node, reset - remove the renewal timer's mark that keeps an API server
        out of HAProxy, and the lock and pending restarts of a killed ``repair``.
        They still applied to a host that joined again without a reboot.
      - repair - after a lost quorum, compares members, snapshots, archives and the
        last upload, shows their ages, and offers the newest. It used to continue
        from a member although a snapshot had newer data; that now needs ``-e repair_discard_newer=yes``.
      - repair - before the last stage of a rotation, the old CA signs an API server's
        certificate, so that older kubeconfigs keep working.
      - repair - checks images, the kubelet's unit, the disk of the write-ahead log
        and whether etcd accepts a learner before it stops or removes anything.
      - restore - checks a snapshot on a host against the encryption keys, and keeps
        an encryption flag that was only in the manifests and the inventory.
      - restore - no longer takes the data of a repair, or of a completed restore,
        for those of a killed run.
      - restore - puts the snapshot where etcd's manifest has its data and its log,
        and keeps the old data from there. A reset removes them from there.
      - restore - refuses a first control plane that cannot serve the endpoint, and
        resets a node through the socket of its own container runtime.
      - restore - runs kubeadm's preflight checks, pulls the images and checks the
        disk space on all control planes before it stops any.
      - restore - the copies of the files in ``/etc/kubernetes`` keep their owners.
      - restore, site - a node that is reset to join again keeps the registry logins,
        credential providers and seccomp profiles in ``/var/lib/kubelet``. ``remove_node``
        and ``reset`` keep a copy.
      - restore, site - a node that is reset to join again keeps your static pods,
        the files that they mount, and your files in ``/etc/kubernetes/pki``.
      - rotate_ca - continues after ``remove_node`` has taken a lost machine out,
        and both name the next command.
      - rotate_ca, repair - keep the port of an endpoint that ``keep_old_endpoint``
        has kept, in HAProxy and in the firewall.
      minor_changes:
      - Drains, admission checks, pod restarts and the rewrite of Secrets wait for
        a failing API server as long as other tasks do. That is 90 seconds for ``InternalError``,
        and the task's time limit for an overloaded server.
      - Every playbook that signs certificates checks their names against the name
        constraints of the CAs on the hosts, also if the inventory does not name these
        CAs. A new certificate for a running component is verified before it is installed.
      - Every procedure that restarts an API server, and the renewal timer, compare
        its answers to ``admin.conf``, a kubelet and pods before and after the change.
        A difference stops the run at that node. ``reconfigure`` tries new settings
        in a second process first; ``-e ignore_changed_answers=yes`` goes on regardless.
      - One table decides which playbook may run in which lasting state of a cluster,
        and ``docs/reference/states.md`` lists it.
      - The manual is shorter and arranged by task. It has a production checklist
        and a page for emergencies.
      - The manual lists every path that the collection leaves on a host, with its
        purpose, its bound and what removes it (``docs/reference/stored-files.md``).
      - The measuring clients are read after each visit. Wrong answers, a lost write,
        or more failures than the visit explains stop the run before the next node.
      - The next run of ``site`` updates the programs of the roles ``etcd_snapshots``
        and ``kubelet_certificates``, and restarts the timer and the approver.
      - '``make docs`` builds one site with search from the manual and the reference
        of roles, modules and filters.'
      - '``site``, ``drill`` and ``reset`` accept ``-e procedure_takeover=yes``.'
      - etcd_snapshot - the result ``keys`` is also returned as ``key_count``, which
        Jinja can read with a dot.
      - node_reset - returns ``software_files``, the paths that the role removes with
        ``node_reset_packages``.
      - reconfigure - a new ``service-account-issuer`` is introduced in two steps,
        and removing the issuer that signs is refused.
      - remove_node, reset - keep a copy of your static pods in ``/var/lib/quorum.kubeadm/removed-static-pods``,
        and say so.
      - repair - replaces a certificate that breaks its CA's name constraints, has
        a wrong extended key usage, lacks a name that clients use, or is not valid
        yet.
      - restore - ``-e restore_again=yes`` begins with the snapshot although an earlier
        restore has not ended.
      - restore - ends by checking that every API server serves the snapshot's data.
      - restore - warns if a member, a snapshot or an archive has newer data than
        what is restored, unless the cluster still serves.
      - site - ``playbooks/site.yml`` is a list of seven steps, each in one file that
        names its roles. All machines are prepared before the endpoint is set up,
        and the pod network is installed after the nodes have joined. A failed join
        ends the run before that.
      - upgrade - a host keeps the snapshots of the last two versions and those that
        a trial or the way back to the previous minor version needs, and deletes the
        others (``keep_versions`` of ``etcd_snapshot``). Rename a snapshot to keep
        it. Of replaced programs, the first version and the last two are kept.
      release_summary: A run stops at the first control plane whose API server no
        longer serves its clients, and takes the change back where it can. Recovery
        offers the newest data that is left. Every playbook respects other runs, trials
        and open rotations.
      security_fixes:
      - Configuration files, programs, backups, snapshots and uploaded archives are
        no longer written through a symbolic link at their temporary name.
      - With ansible-core 2.21, the report showed the error of a task in a hook although
        the task had ``no_log``.
      - kubeadm_init, kubeadm_join - a user who owns the directory of ``kubeconfig``
        could make root overwrite another file, by a symbolic link. Links in that
        directory are no longer followed. If the directory is itself a user's link,
        it must lead to a directory of that user. The playbooks write only below ``/root``.
      - remove_node, reset - delete the cluster's keys and kubeconfigs from the host's
        backups, such as the ``super-admin.conf`` that a rotation leaves there.
      - remove_node, reset - remove the temporary copies of root's kubeconfig and
        of HAProxy's configuration that a killed run has left.
    fragments:
    - certs.yml
    - first-harm.yml
    - limits.yml
    - manual.yml
    - plans.yml
    - processes.yml
    - repair.yml
    - requests.yml
    - restore.yml
    - site-steps.yml
    - states.yml
    - stored-files.yml
    - summary.yml
    - writers.yml
    modules:
    - description: Record or compare the answers of an API server to its clients
      name: api_server_answers
      namespace: ''
    release_date: '2026-12-31'
  0.21.0:
    changes:
      bugfixes:
      - drill - a figure just above its limit is no longer rounded down to it in messages.
      - reboot - the report lists an endpoint that stays ready on a machine that is
        off, as a DaemonSet's does, in ``services.outages``. Such an item has the
        key ``machine_off``. A script that requires no outages now fails for it, unless
        ``cluster_orderly_shutdown`` is set.
      minor_changes:
      - The example inventories and the demo set the inputs for a lost machine in
        the new file ``group_vars/all/availability.yml``. If you manage a cluster
        with ``inventories/onprem`` or ``inventories/cloud`` of a clone instead of
        a copy, delete that file to keep the cluster as it is, or run ``reconfigure``.
      - The new input ``cluster_forwarded_ports`` forwards TCP ports such as 80 and
        443 from the virtual IP, or from ``cluster_forwarded_addresses``, to applications
        on the nodes. A second HAProxy process serves them, with limits of its own.
      - The new input ``cluster_node_loss_budget`` sets the seconds after which a
        lost node's pods have left their Services. ``verify`` says what a lost node
        costs.
      - The new input ``cluster_reserve_resources`` reserves memory and CPU for the
        system, the kubelet, etcd and the API server, by the size of each machine.
      - The next ``site`` rewrites the program of the renewal timer where it is installed,
        so that it respects the budget.
      - With ``cluster_dns_on_every_node``, every node runs CoreDNS and answers its
        own pods' queries.
      - With ``cluster_pods_use_endpoint``, the Service ``kubernetes`` points at the
        control plane endpoint, so pods fail over with it.
      - With a budget, the kubelet, kube-proxy and calico-node close a connection
        to a dead API server or virtual IP within seconds.
      - '``cluster_orderly_shutdown`` takes a node out of load balancers and its pods
        out of their Services at every shutdown, whoever starts it. A drained node
        leaves load balancers during its visit.'
      - adopt - names the ports that your own HAProxy forwards besides the API's.
      - drill - measures forwarded ports in every fault (``drill_http_ports``, ``drill_tls_ports``).
      - drill - the new faults ``worker_powered_off``, ``worker_frozen``, ``worker_cut_off``,
        ``worker_shut_down`` and ``leader_powered_off`` measure the API, DNS, Services
        and an open watch from a pod, and report false alarms. They run only if ``drill_faults``
        names them. ``drill_pod_view`` adds that view to the other faults.
      - repair - frees the StatefulSets' pods and the volumes of a dead worker that
        is named in ``-e repair_is_off``, or in ``-e repair_power_off``, which first
        runs ``repair_power_off_command``. A later run removes the out-of-service
        taint when the machine is back.
      release_summary: Five new inputs let applications survive a lost machine in
        seconds, and a shutdown without a failed request. Ports of applications can
        be forwarded from the virtual IP. All new inputs are off by default.
    fragments:
    - dns-and-api.yml
    - drill-lost-machine.yml
    - forwarded-ports.yml
    - node-loss-budget.yml
    - node-loss-examples.yml
    - orderly-shutdown.yml
    - repair-dead-workers.yml
    - summary.yml
    modules:
    - description: Set how pods reach DNS and the API
      name: dns_and_api
      namespace: ''
    - description: Keep a control plane out of the leader elections for a moment
      name: drill_leaders
      namespace: ''
    - description: Measure the API, DNS and Services from a pod in the background
      name: drill_pod_probe
      namespace: ''
    - description: Run the pods of a drill, and look for false alarms
      name: drill_pods
      namespace: ''
    - description: Drain or enable a node behind the forwarded ports of the local
        proxy
      name: forwarded_node
      namespace: ''
    - description: Power machines off with the owner's command
      name: repair_power_off
      namespace: ''
    - description: Set or remove the out\-of\-service taint of nodes
      name: repair_taint
      namespace: ''
    objects:
      role:
      - description: Lead traffic away from a host when it shuts down
        name: orderly_shutdown
        namespace: null
    plugins:
      filter:
      - description: What a procedure changes in how pods reach DNS and the API
        name: dns_and_api_work
        namespace: null
      - description: Render the kubelet's drop\-in for a node loss budget
        name: heartbeat_files
        namespace: null
    release_date: '2027-01-01'
  0.22.0:
    changes:
      bugfixes:
      - A connection that fails behind a bastion is reported as such. The advice was
        to read the log of the host, which may never have been reached.
      - Forwarded ports - ``site`` applies no change of ports or addresses while a
        proxy is outside ``--limit``, also if that proxy is down.
      - Forwarded ports - ``verify`` fails if their packet rules are not loaded, and
        ``remove_node`` warns if it removes the last node of a port.
      - Forwarded ports - rolling procedures drain the nodes to which the proxies
        forward, also if the inventory has a change that ``site`` has not applied.
        An upgrade or a rollback that evicts no pods closes no connections.
      - Forwarded ports - slow downloads could use up the memory of TCP sockets, which
        the API shares. The next ``site`` raises ``net.ipv4.tcp_mem`` on small proxies,
        and reloads the forwarder.
      - Forwarded ports - the manual's example checks a route of Traefik. Add its
        ``health_check`` and ``ingressRoute``, or a rebooted worker answers 404 for
        up to 30 seconds.
      - site - fails if it has installed a pod network and no node takes CoreDNS.
        It ended in success without DNS.
      minor_changes:
      - The new example ``inventories/aws`` creates a network, a bastion, machines
        and a load balancer with OpenTofu, and writes their inventory.
      - 'With ``cluster_balancer_check: reporter``, a load balancer checks a health
        reporter on each control plane by plain HTTP on port 16445. Rolling procedures,
        the renewal timer and an orderly shutdown then wait until the load balancer
        has left a control plane before they stop its API server. The default, ``readyz``,
        keeps the present check. See ``docs/install/load-balancer.md``.'
      - '``cluster_cloud_controller`` and ``cluster_provider_id`` set up a cluster
        with a cloud controller manager. The plan refuses a controller that is missing
        or would start too late, members that it would never initialise, and a changed
        or duplicate provider ID.'
      - '``inventories/cloud`` sets ``cluster_balancer_check: reporter``. If you run
        that example in place, delete the line until your load balancer has the new
        check.'
      - adopt - describes the kubelets' ``--cloud-provider`` and ``--provider-id``
        by the new inputs.
      - balancer_test - for a new cluster, the test measures how long the load balancer
        takes to notice a failure, and warns of a check that loses requests.
      - repair - registers a node again whose Node the cloud controller manager has
        deleted.
      - restore - creates a Node of the snapshot again if its machine has another
        provider ID now.
      - site, restore, change_endpoint - wait up to ten minutes for cloud-init to
        finish on a new machine.
      - site, verify, repair - name the nodes that a cloud controller manager has
        not initialised, with the cause.
      release_summary: Slow cloud load balancers and cloud controller managers are supported, and there
        is an example for AWS. Forwarded ports have several fixes.
    fragments:
    - aws-example.yml
    - balancer-check.yml
    - cloud-controller.yml
    - forwarded-ports.yml
    - summary.yml
    modules:
    - description: Let a control plane fail the health check of its load balancer
      name: balancer_mark
      namespace: ''
    - description: Wait until a load balancer has left a backend, or uses it again
      name: balancer_watch
      namespace: ''
    - description: Wait until the cloud controller manager has initialised nodes
      name: wait_for_cloud_controller
      namespace: ''
    release_date: '2027-01-01'
  0.23.0:
    changes:
      bugfixes:
      - A load balancer that follows in the last ten seconds of ``cluster_balancer_wait``
        no longer stops the run.
      - A refusal after the first stage of ``rotate_ca``, or after a part of ``rollback``,
        ``upgrade`` or ``reconfigure``, no longer says that nothing was changed.
      - A refusal of ``site`` or ``restore`` no longer blames the inventory when the
        cause is something else.
      - The callback ``terminal`` shows an error of ``kubectl`` once, and not for
        each attempt, host and task.
      - 'With ``cluster_balancer_check: reporter``, a control plane now resets the
        connections that the load balancer has left open. Their requests waited or
        failed while its etcd member restarted.'
      - repair, verify - no longer take the answers of an API server whose etcd member
        has started a new cluster for the cluster's. After the loss of a quorum, ``repair``
        reported deleted objects, and created them in that empty cluster.
      minor_changes:
      - A command in a message has the inventory and the connection and vault options
        of the run, so it can be pasted. Values that may be secrets are named, and
        not shown. Advice to run ``kubectl`` names the kubeconfig.
      - A run warns if it cannot see where the load balancer sends connections.
      - The downtime report leaves out figures of zero, tells reads from writes, and
        explains its marks. After a run without trouble, the callback ``terminal``
        shows only its totals. The keys of the JSON result are unchanged; a script
        that reads the text has to be adapted.
      - The plan warns of a cloud controller manager's chart without ``cluster_cloud_controller``,
        and of a provider ID that lacks its provider or its instance.
      - The plans, refusals and summaries of ``repair``, ``restore``, ``rotate_ca``
        and ``rollback`` are reworded. More of them, and of the lines of ``verify``,
        name the complete command to run next. Scripts that match this text need to
        be adapted. The keys of the JSON result and the ``kind`` of a cause are unchanged.
      - manual - new pages explain how to shut down and start a cluster, give a colleague
        a kubeconfig, and run the playbooks from AWX or ansible-runner.
      - manual - the site shows whole commands and readable tables on a phone.
      release_summary: Maintenance behind a slow load balancer loses fewer requests. Messages
        print commands that can be pasted, and the manual is shorter.
    fragments:
    - clouds.yml
    - manual-how-tos.yml
    - plain-messages.yml
    - printed-commands.yml
    - release.yml
    release_date: '2027-01-01'
  0.24.0:
    changes:
      bugfixes:
      - A ``restore`` on a machine with a new ``cluster_provider_id`` could fail with
        the control plane down, because the Node was created again without its capacity,
        and the kubelet rejected its pods. The Node now keeps the snapshot's capacity
        until the kubelet reports its own.
      - A download of a manifest, a repository's index or its key no longer ends in
        a Python traceback if the answer is cut off or damaged.
      - A manifest's URL may have spaces and letters outside ASCII. A malformed URL
        of a manifest or a repository no longer ends in a traceback.
      - After a run was killed while a control plane's etcd restarted, the next run
        no longer stops with a false report of a changed answer to the kubelet.
      - After an update of etcd, a trial or ``change_endpoint``, static pod manifests
        no longer count as edited by hand, which caused a warning and a backup.
      - Commands in messages have the run's inventory and options also in a playbook
        of your own, and where they advise ``reconfigure``.
      - Forwarded ports - the health check in the manual's example is now an Ingress.
        If you copied the example, replace its ``ingressRoute`` with the new ``extraObjects``,
        or a rebooted worker can answer 404 for a second.
      - In the report of a procedure, the row ``before, between, after`` no longer
        has a wrong or negative duration when a visit was measured only in part.
      - Repeated restarts of etcd or a control plane component, as in the stages of
        ``rotate_ca``, kept it down for up to five minutes, because the kubelet counted
        them as crashes. The kubelet is now restarted first, which resets its back-off.
      - The demo's ``make clean`` puts back the kernel settings that its nodes have
        changed on its host.
      - The first run on a host that installs from packages no longer warns that ``remote_tmp``
        did not exist. Nor does ``repair``.
      - With ``cluster_node_loss_budget``, a slow disk or a lack of CPU time on one
        control plane could evict the pods of the workers that were connected to it.
        Their kubelets now reconnect. If the budget is below 32, their heartbeats
        also have a shorter timeout. On an existing cluster, raise the budget by two
        seconds and run ``reconfigure``, which restarts the API servers, controller
        managers and kubelets in turn. You can then set the budget back in the same
        way.
      - With ansible-core 2.22, a ``restore`` from an archive needed about three times
        the archive's size in memory on the controller. The controller now holds one
        part of the database at a time.
      - With ansible-core 2.22, the report and the result file showed ``$REDACTED$``
        instead of each URL of ``cluster_measure_urls`` that has no login or query.
      - Your own line for the endpoint's name in ``/etc/hosts`` may have its IPv6
        address in any spelling, also for ``change_endpoint`` and ``adopt``.
      - Your own line for the endpoint's name in ``/etc/hosts`` no longer makes every
        ``site`` report a correction. A repeated line no longer fails ``verify``.
      - Where the output of ``kubeadm --dry-run`` ends within a ``token-secret``, messages
        no longer show the beginning of that value.
      - '``restore`` refused every snapshot of a cluster that had been restored before,
        with ``etcd.db is damaged: 1``. Those snapshots are intact, and are now restored.'
      - adopt - the inventory also has the empty groups, so that later runs do not
        warn of an unmatched host pattern.
      - bundle - if ``cluster_registry_mirrors`` has logins for several paths of one
        host, the path that contains the image now wins over one with a similar name.
      - calico - with ansible-core 2.22, the filter ``quorum.kubeadm.calico_manifest``
        no longer causes two deprecation warnings.
      - drill - the outage of a Service or of the API, as a pod sees it, is no longer
        prolonged by a late request that reuses the source port of an unanswered one.
      - node_reset - a playbook that sets ``node_reset_done.proxies`` and includes
        only the role's ``packages`` tasks works again. Since 0.20.0 it failed for
        lack of ``software_files``.
      - remove_node - a control plane that maps the endpoint's name to itself twice
        in ``/etc/hosts`` is no longer taken for the endpoint.
      - repair - after a run was killed while a control plane's etcd restarted, the
        API server's certificate is no longer reported as invalid for another control
        plane's address.
      - result_file callback - with ansible-core 2.22, the file hides the values that
        Ansible hides in the terminal, such as those of a vault.
      minor_changes:
      - upgrade - the plan warns that requests can fail if the load balancer checks
        ``/readyz``, and names ``cluster_balancer_check``.
      release_summary: 'This release fixes faults with ansible-core 2.22, and three in ``restore``. Two fixes
        need a step from you, which their entries describe: one if you set ``cluster_node_loss_budget``,
        and one if you copied the manual''s example for forwarded ports.'
    fragments:
    - broken-downloads.yml
    - drill-source-ports.yml
    - false-reports.yml
    - measured-urls.yml
    - messages-and-demo.yml
    - node-reset-packages.yml
    - release.yml
    - restart-back-off.yml
    - restore-memory.yml
    - restore-node-capacity.yml
    - restore-twice.yml
    - slow-api-server.yml
    - traefik-health-check.yml
    release_date: '2027-01-05'
  0.3.0:
    changes:
      bugfixes:
      - A control plane that is too slow for HAProxy's fastest checks is returned
        to service after a visit.
      - A restart of the API server no longer ends a run. Requests are repeated after
        5xx and 429 answers, and for 90 seconds after the ``Forbidden`` or ``Unauthorized``
        of a server that has just started. The default ``timeout`` of ``join_credentials``
        and ``node_marks`` is now 240 seconds.
      - An unchanged ``site`` no longer restarts containerd, the kubelet or the proxies
        because systemd has a pending ``daemon-reload``, which systemd 255 and later
        report for all units after any unit was enabled without a reload. Nor does
        it restart or reload the proxies after a system update has replaced Python,
        HAProxy or keepalived.
      - Before a node is taken out of service, procedures wait up to ``node_maintenance_timeout``
        (300 seconds) for the other control planes, instead of 60 seconds.
      - Holding a package and fetching package lists wait for another package manager.
        The wait for DNF has a timeout. The error names the holder of the lock.
      - On a slow machine, ``kubeadm init`` no longer gives up one minute after the
        API server was started. The default of ``timeouts.kubernetesAPICall`` is four
        minutes for control planes.
      - Python code written for 0.1.0 works again. All of its ``module_utils`` can
        be imported in a module on a node, and functions and classes take their original
        arguments.
      - The playbooks ``drift.preserve``, ``upgrade_tasks.one_version`` and ``reconfigure_tasks.one_step``
        can be imported by these names again.
      - Waits for Calico, manifests and nodes fail only when nothing has advanced
        for ``cluster_pod_network_timeout`` seconds. Before, that was the limit for
        the whole rollout, which a healthy one exceeded on a large cluster.
      - '``reboot -e reboot_update=yes`` and ``upgrade`` fetch the package lists before
        a node is drained, so a repository that fails leaves all nodes in service.'
      - '``site`` installs ``iptables`` on new nodes, also with a bundle, and ``kernel-modules-extra``
        on EL 10. A host that cannot get a package of its distribution is reported
        before any change.'
      - '``site`` loads the kernel modules of kube-proxy''s mode and of Calico''s
        encapsulation, now and at boot, unless ``cluster_kernel_modules`` is empty.
        Without ``nf_conntrack``, kube-proxy crashed on minimal systems.'
      - '``site`` no longer reports success while kube-proxy or CoreDNS crash on a
        node of the run. After ``cluster_pod_network_timeout`` it fails with each
        pod, its node and the last lines of its log.'
      - cluster_info - a large cluster is no longer reported as unreachable. Nodes,
        pods and budgets are read in pages, ``timeout`` applies to each request, and
        of ``kube-system`` only the objects that are needed are read.
      - containerd, haproxy, keepalived - the handlers of 0.1.0 can be notified again.
      - containerd, node_reset - an ``/etc/crictl.yaml`` that the collection did not
        write is neither replaced nor removed.
      - kubeadm_init, control_plane_join, worker_join - the default variables of 0.1.0,
        such as ``kubeadm_init_bind_port``, are defined again. So are the task file
        ``fetch`` and its result ``kubeadm_init_admin``.
      - node - raises ``fs.inotify.max_user_instances`` to 8192 and ``fs.inotify.max_user_watches``
        to 524288, and never lowers them. Nodes with cgroup v2 ran out of inotify
        instances at some 60 pods.
      - node - swap no longer returns at boot through ``zram-config`` or a swap unit
        that another target than ``swap.target`` wants.
      - node_drain - reads the owners of the node's pods by name, and no longer lists
        all workloads of the cluster for each node.
      - reconfigure - ``initial-cluster-token`` in etcd's ``extraArgs`` is no longer
        repeated in etcd's manifest, which then differed from the inventory after
        every run.
      major_changes:
      - '``site`` exempts containerd, the kubelet, HAProxy, keepalived and the collection''s
        own daemons from needrestart, and their packages from unattended-upgrades.
        HAProxy and keepalived therefore no longer get unattended security updates.
        Install those with ``reboot -e reboot_update=yes``, and yourself on proxies
        that are not nodes. See ``docs/operations/reboot.md``.'
      minor_changes:
      - Many messages about inputs and machines are reworded, and so are the descriptions
        of inputs and module options.
      - The default of ``cluster_calico_version`` and of the role ``calico`` is 3.32.1,
        whose published manifest has been applied, instead of 3.33.0. A cluster that
        has a later release than the default keeps it. ``upgrade`` accepts Calico
        3.32 with Kubernetes 1.37.
      - The roles no longer need ``python3-apt``.
      - '``site``, ``upgrade`` and ``reboot`` renew the keys of the repositories of
        Kubernetes and containerd from 30 days before they expire, and ``verify``
        warns of such a key.'
      - '``verify`` warns of a daemon that runs with a replaced library or program,
        and ``reboot`` reboots such a node.'
      - bundle_files - ``files[].optional`` skips a file that the bundle lacks.
      - kubeadm_images - the new option ``images`` pulls named images instead of those
        that kubeadm lists.
      - kubernetes - installs ``crictl``, which error messages and the manual name,
        from the package ``cri-tools`` or from the bundle. New bundles contain it;
        bundles without it keep working.
      - upgrade - from 1.36 to 1.37 is one command. The run upgrades etcd to 3.6.11
        first, one member at a time, with the tag ``3.6.11-0`` or the image in the
        bundle. An ``imageTag`` in the inventory and a ``reconfigure`` are no longer
        needed, and still work.
      release_summary: 'This release prepares machines with the default settings of
        Debian, Ubuntu and EL: kernel modules and limits, automatic updates, locks
        of the package manager, and repository keys that expire. After updating, run
        ``site`` once. From then on HAProxy and keepalived get their updates from
        ``reboot -e reboot_update=yes``, and no longer from unattended-upgrades.'
    fragments:
    - 0.3.0.yml
    - api-server-restarts.yml
    - calico-default.yml
    - crashing-addons.yml
    - crictl.yml
    - earlier_names.yml
    - etcd_initial_cluster_token.yml
    - host-needs.yml
    - large-clusters.yml
    - pending-daemon-reload.yml
    - system-updates.yml
    - upgrade-raises-etcd.yml
    - wording.yml
    modules:
    - description: Install, hold, remove or update packages with APT
      name: apt_packages
      namespace: ''
    - description: Run a control plane's etcd member from another image
      name: etcd_upgrade
      namespace: ''
    - description: Exempt daemons from automatic restarts, and renew repository keys
      name: package_manager
      namespace: ''
    - description: Wait until kube\-proxy and CoreDNS run
      name: wait_for_addons
      namespace: ''
    release_date: '2026-12-26'
  0.4.0:
    changes:
      bugfixes:
      - A procedure that fails before it reaches a node that an earlier run left cordoned
        names that node, and says how to return it to service.
      - Advice and examples no longer put a bundle, snapshots, patches or certificates
        into the inventory's directory, where Ansible parses them as inventories and
        runs the bundle's programs. If you followed that advice, move them out, or
        into a hidden directory such as ``.patches``.
      - No manifest or package index is downloaded for a run that is refused already.
      - The lines for the inventory that a refused run prints now also mark a text
        that begins with ``#jinja2:`` as ``!unsafe``.
      - kubernetes role - only a ``cri-tools`` that no repository has is tolerated,
        with a warning. Any other error of its installation was ignored too.
      - measured role - a probe that is resumed after a reboot uses ``measured_readyz``
        too.
      major_changes:
      - The new playbook ``quorum.kubeadm.adopt`` writes the inventory for a kubeadm
        cluster that already runs, with its hand edits, and with its secrets in a
        vault. One control plane is enough to find the other nodes, and no host is
        changed.
      - The new playbook ``quorum.kubeadm.change_endpoint`` moves a running cluster
        to another endpoint type, name, address or port, also from no endpoint and
        from a guide's keepalived and HAProxy.
      - The playbooks work on kubeadm clusters that were built by other means, with
        programs outside packages, another ``certificatesDir``, any pod network, and
        no kube-proxy. See ``docs/operations/adopt.md``.
      minor_changes:
      - The endpoint type ``none`` describes an existing cluster without ``controlPlaneEndpoint``.
        An existing endpoint may be an IP address, or have no port.
      - The new callback ``quorum.kubeadm.result_file`` writes the result of any playbook
        as JSON to the file that ``QUORUM_RESULT_FILE`` names.
      - The new host input ``cluster_container_runtime`` leaves a host's own runtime
        alone, such as CRI-O.
      - The new input ``cluster_kubeadm_defaults`` keeps kubeadm's defaults where
        the collection has its own.
      - The refusal of a duration such as ``15m`` states the unit and the number to
        write. That of a list separated by spaces advises commas or a YAML list.
      - The refusal of an unsupported Kubernetes version says what to do with a cluster
        that has it.
      - The shipped ``ansible.cfg`` selects the new stdout callback ``quorum.kubeadm.terminal``.
        It shows the plan, one line for each phase, and each error once. To get Ansible's
        own output back, set ``ANSIBLE_STDOUT_CALLBACK=default`` or delete the line
        ``stdout_callback`` from ``ansible.cfg``; do so for scripts that read task
        results or the play recap. ``-v`` also shows Ansible's own output. Plays of
        other playbooks are shown as before.
      - drill - measures a keepalived and HAProxy that someone else runs as services
        on the nodes.
      - haproxy role - the new variable ``haproxy_further_binds`` serves the API on
        further addresses and ports.
      - kubernetes role - the new variables ``kubernetes_existing`` and ``kubernetes_cri_socket``
        support programs and runtimes that someone else has installed.
      - measured role - the new variable ``measured_restart`` replaces a running probe,
        and ``drill_probe`` has the option ``restart`` for it.
      - node_info - an API server that has loaded its new serving certificate no longer
        counts as outdated.
      - node_info - returns ``programs``, ``cri_socket``, ``certificates_dir``, and
        how the kubelet is started.
      - phases callback - the table is left out where ``quorum.kubeadm.terminal``
        has shown the duration of every play.
      - reboot role - the new variable ``reboot_facts`` takes the result of ``node_info``,
        so that the role need not gather it again.
      - upgrade - with APT, ``cri-tools`` is downloaded before the first node is drained.
      - verify - warns if the package lists on a host have a newer HAProxy, keepalived
        or containerd, and says how to install it.
      release_summary: Clusters that were built by other means can be adopted, given
        an endpoint, and made highly available. The terminal shows one line for each
        phase; scripts that read Ansible's own output need ``ANSIBLE_STDOUT_CALLBACK=default``.
    fragments:
    - adopt.yml
    - endpoint.yml
    - foreign.yml
    - paths.yml
    - summary.yml
    - terminal.yml
    - tidy.yml
    modules:
    - description: Read the files that hold the settings of a host
      name: adoption_info
      namespace: ''
    - description: Change the names in an API server's certificate without a restart
      name: api_server_certificate
      namespace: ''
    - description: Set flags in an API server's manifest, and measure its restart
      name: api_server_flags
      namespace: ''
    - description: Read which image of Calico a cluster runs
      name: calico_info
      namespace: ''
    - description: Describe a running cluster as an inventory
      name: cluster_adoption
      namespace: ''
    - description: Point the ConfigMaps kube\-proxy and cluster\-info at the control
        plane endpoint
      name: endpoint_config_maps
      namespace: ''
    - description: Point a node's kubeconfigs at the control plane endpoint
      name: endpoint_kubeconfigs
      namespace: ''
    - description: Install packages with APT or DNF
      name: host_packages
      namespace: ''
    - description: Track the old control plane endpoint on a host while it is replaced
      name: old_endpoint
      namespace: ''
    - description: Stop a HAProxy or keepalived that serves the old control plane
        endpoint
      name: old_proxy
      namespace: ''
    plugins:
      callback:
      - description: Write the result of a run as JSON
        name: result_file
        namespace: null
      - description: Show the plan, one line for each phase, and each error once
        name: terminal
        namespace: null
      filter:
      - description: Select the hosts that an earlier run left cordoned
        name: still_cordoned
        namespace: null
    release_date: '2026-12-26'
  0.5.0:
    changes:
      bugfixes:
      - A flag or admission plugin that only a later minor version has is refused.
      - Feature gates in a ``kubeadm-config`` that was written by hand may have blanks,
        and values such as ``True``.
      - reconfigure - a change to etcd's settings could take two more minutes on each
        control plane, because the manifest was replaced before the restarted kubelet
        had mounted the old pod's volumes.
      - reconfigure - no longer warns about kubeadm's unedited files on nodes that
        this release has joined.
      - reconfigure, site - refuse to write an EncryptionConfiguration from ``cluster_files``
        that lacks the key with which the API servers encrypt. It made Secrets unreadable
        after a key had been rotated on the nodes only.
      - remove_node - no longer closes the port of an old endpoint that ``change_endpoint``
        has kept.
      - snapshot, restore, upgrade - work with an image of etcd 3.5 that has no ``etcdutl``.
      - upgrade - etcd 3.7 could crash at start on a member that had run etcd 3.5
        shortly before.
      - upgrade - refuses every feature gate of kubeadm in ``kubeadm-config`` that
        the new version no longer has, such as ``PublicKeysECDSA`` in 1.37.
      minor_changes:
      - Support Kubernetes 1.38, tested with its release candidate. The default stays
        1.37.2.
      - adopt, upgrade - support existing clusters from Kubernetes 1.31 on. New clusters
        still need 1.35 or later.
      - upgrade - upgrades etcd to 3.5.27 before Kubernetes 1.34.
      - upgrade - what a later version of the path would refuse is refused before
        the first node is changed.
      - upgrade - without ``cluster_upgrade_path``, an upgrade by several minor versions
        is no longer refused. It takes the newest patch release of each minor in between
        from the repository or the bundles, and installs up to eight versions in one
        run.
      - upgrade, reboot, reconfigure - announce the downtime of a cluster that has
        one control plane, as ``renew_certificates`` does.
      release_summary: Clusters from Kubernetes 1.31 on can be adopted, and upgraded
        by one command. Kubernetes 1.38 is supported.
    fragments:
    - reconfigure.yml
    - remove_node.yml
    - versions.yml
    release_date: '2026-12-26'
  0.6.0:
    changes:
      bugfixes:
      - Limits on anonymous requests, as in the hardened profile, are refused on Kubernetes
        1.31 without their feature gate. The API server would not start.
      - change_endpoint - the summary names pods whose ``KUBERNETES_SERVICE_HOST``
        is the address of one API server.
      - reset - no longer deletes the data of an external etcd's member that runs
        on a node, as Kubespray's does.
      - restore - from a member's database that an earlier restore had set aside in
        ``/var/lib/quorum.kubeadm/replaced``, it restored the data of the running
        member instead.
      - site - the summary no longer names a kubeconfig that an adopted control plane
        lacks, and its ``verify`` command has the run's vault options.
      - site - when nodes join and all pods of CoreDNS run on one node, replaces one
        of them, so that DNS survives the loss of that node. ``verify`` warns of such
        a cluster.
      minor_changes:
      - Add ``cluster_etcd_topology``. With ``dedicated``, etcd runs on the hosts
        of the group ``etcd``, and every playbook maintains it there. With ``external``,
        the cluster uses an etcd that someone else operates.
      - Add the module ``snapshot_extract``, which takes etcd's snapshot out of an
        archive, also an encrypted one.
      - adopt - describes an external etcd, so that ``site``, ``snapshot``, ``upgrade``,
        ``reconfigure`` and ``remove_node`` work on such a cluster.
      - kubeadm_init - refuses an external etcd that has the data of another cluster.
      release_summary: etcd can run on dedicated hosts, or be operated by someone
        else. DNS no longer depends on the first node of a cluster.
    fragments:
    - external-etcd.yml
    modules:
    - description: Spread CoreDNS over two nodes
      name: dns_spread
      namespace: ''
    - description: Create, read or install the CA of a dedicated etcd
      name: etcd_authority
      namespace: ''
    - description: Start an etcd member on a dedicated host
      name: kubeadm_etcd
      namespace: ''
    - description: Extract the etcd snapshot from an archive
      name: snapshot_extract
      namespace: ''
    plugins:
      filter:
      - description: Add the dedicated etcd hosts to the hosts of a play
        name: with_etcd_hosts
        namespace: null
    release_date: '2026-12-26'
  0.7.0:
    changes:
      bugfixes:
      - kubernetes - starts the stopped kubelet of a member that was installed from
        packages, as it does with a bundle.
      minor_changes:
      - The time for a plan grows with the number of nodes, and no longer with its
        square.
      - cluster_info - lists at most 20 ``destinations`` for the pods of a PodDisruptionBudget
        on a node.
      - pod_probe - tests fewer connections from each pod above 50 nodes, and stops
        after 100 failures.
      - site - compares each member with the plan in one task, prints what differs,
        and runs the roles only on hosts that differ.
      - verify - names at most 20 hosts in one list.
      release_summary: Hosts that match the inventory take no part in most plays of
        ``site``.
    fragments:
    - unchanged-hosts.yml
    modules:
    - description: List the hosts that need work
      name: cluster_scope
      namespace: ''
    - description: Find what a task file would change on a host
      name: host_differences
      namespace: ''
    plugins:
      filter:
      - description: Return the hosts that need the work of a play
        name: hosts_in_scope
        namespace: null
    release_date: '2026-12-27'
  0.7.1:
    changes:
      bugfixes:
      - On control planes with an IPv6 address, the health reporter, the snapshot
        timer and the drill connected to etcd at ``127.0.0.1``, where it does not
        listen. The next run of ``site`` replaces the reporter and the timer's program
        on all control planes.
      - The report of a procedure calls requests without an answer ``failed``, in
        the table as in the totals. The keys of its result are unchanged.
      - remove_node - the summary no longer mentions snapshots of etcd when only workers
        leave.
      - renew_certificates - the plan lists the certificates that each node gets or,
        if none is due, the one that expires first.
      - verify - no longer fails when the playbook that imports it has registered
        a variable named ``node``.
      release_summary: Clearer plans and reports, and a fix for control planes with
        IPv6 addresses.
    fragments:
    - 0.7.1.yml
    - ipv6-etcd.yml
    - node.yml
    - terminal-wording.yml
    release_date: '2026-12-27'
  0.8.0:
    changes:
      bugfixes:
      - With Calico and a bundle, ``site`` replaced the CNI plugins that Calico installs
        and restarted the kubelet, on every node where Calico's pod had started since
        the last run. Another build of a CNI plugin is now replaced only together
        with the Kubernetes programs.
      - remove_node, reset - unmount what is mounted in a directory before they remove
        it. With Calico, they failed at ``/run/calico/cgroup``.
      - renew_certificates - no longer says that no certificate is due when it renews
        nothing because no API server is ready.
      - site - no longer fails in a playbook that has imported ``verify`` before it.
      minor_changes:
      - bundle_files - the new option ``files[].shared`` marks files of which other
        programs install their own builds.
      release_summary: Fixes for clusters with Calico.
    fragments:
    - 0.8.0.yml
    - calico.yml
    - review.yml
    release_date: '2026-12-27'
  0.9.0:
    changes:
      bugfixes:
      - Procedures and the drill no longer fail when the namespace of their probes
        is not deleted within a minute. They revoke the probes' credentials and warn.
      - Procedures wait until the DaemonSet pods of a node that were ready before
        are ready again, before they continue with the next node. With Calico, ``reboot``
        moved pods to a node whose routes were not programmed yet, and requests to
        their Services failed.
      release_summary: Procedures wait for the DaemonSet pods of each node.
    fragments:
    - 0.9.0.yml
    - maintenance.yml
    release_date: '2026-12-28'
