---
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: site

- name: Check that no setting is lost
  ansible.builtin.import_playbook: tasks/drift/preserve.yml
  vars:
    preserved_before: site

- name: Compare the hosts with the plan
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
    ways: "{{ plan.ways[inventory_hostname] | default([]) }}"
  tasks:
    - name: Acquire the Lease
      ansible.builtin.import_tasks: tasks/lease/borrow.yml
      vars:
        __lease_borrower: "{{ (procedure | default('') == 'restore') | ternary('restore', 'site') }}"
        # No task runs after a play has failed.
        __lease_until_exit: true
      # What a restored API server has before the restore takes its Lease is from the snapshot.
      when: plan.restore is none or plan.restore.path | length > 0

    - name: Check the Helm releases
      ansible.builtin.import_tasks: tasks/charts/releases.yml
      vars:
        charts_stage: check
      run_once: true

    - name: Check that the pod network's manifest undoes no edit
      ansible.builtin.import_tasks: tasks/drift/pod_network.yml
      vars:
        __edits_stage: check
      when: "'restore' not in plan.words and not plan.words.discard_settings | default(false, true) | bool"

    - name: Check that the API server admits the new nodes
      quorum.kubeadm.cluster_admission:
        procedure: site
      delegate_to: "{{ plan.primary }}"
      run_once: true
      when: plan.joining | length > 0 and not plan.initialise and 'restore' not in plan.words and living.cluster.reachable | default(false)

    - name: Evaluate the roles for the workers
      quorum.kubeadm.worker_expectations:
        file: tasks/site/compared.yml
      run_once: true
      register: __site_expected

    - name: Find what differs on the host
      quorum.kubeadm.host_differences:
        file: tasks/site/compared.yml
        expected_variable: __site_expected
      when: inventory_hostname not in __site_expected.not_compared
      # For an unchanged node, this takes the place of tasks/drift/files.yml.
      register: kubeadm_files

    - name: Record containerd as unchanged until its role runs
      ansible.builtin.set_fact:
        containerd_configured: {changed: false}
      run_once: true

    - name: List the hosts that need work
      quorum.kubeadm.cluster_scope:
        differences_variable: kubeadm_files
        defer_workers: true
        releases: "{{ __charts.releases | default([]) }}"
      run_once: true
      register: __site_scope

- name: Configure and test network access
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('network') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    ways: "{{ plan.ways[inventory_hostname] | default([]) }}"
    node_name: "{{ plan.nodes[inventory_hostname].name }}"
  tasks:
    - name: Configure network access
      ansible.builtin.import_tasks: tasks/site/access.yml

    - name: Test the ports and VRRP
      ansible.builtin.import_tasks: tasks/nodes/network_test.yml

    - name: Test the load balancer
      ansible.builtin.include_role:
        name: quorum.kubeadm.balancer_test
      vars:
        balancer_test_name: "{{ plan.inputs.endpoint_name }}"
        balancer_test_addresses: "{{ plan.balancer.addresses }}"
        balancer_test_port: "{{ plan.endpoint.port }}"
        balancer_test_backends: "{{ plan.balancer.backends }}"
        balancer_test_host: "{{ (node_name in plan.balancer.backends | map(attribute='name')) | ternary(node_name, '') }}"
        balancer_test_listen: "{{ plan.balancer.listen }}"
        balancer_test_needs_hairpin: "{{ plan.balancer.needs_hairpin }}"
        balancer_test_ca_certificate: "{{ plan.ca_certificate }}"
        balancer_test_wait: "{{ plan.inputs.balancer_wait }}"
        balancer_test_on_failure: "{{ plan.balancer.test }}"
        balancer_test_subject: "{{ plan.balancer.subject }}"
      when: "'balancer' in ways"

- name: Prepare the nodes
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('nodes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Prepare the operating system and containerd
      ansible.builtin.import_tasks: tasks/site/prepare.yml

# Otherwise each repetition of a run that failed would break one more node.
- name: Check containerd on members that need no restart
  hosts: "{{ (hostvars | default({}) | quorum.kubeadm.containerd_restarts).others }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check containerd
      ansible.builtin.import_tasks: tasks/nodes/containerd_serves.yml

- name: Restart containerd on members, one node at a time
  hosts: "{{ (hostvars | default({}) | quorum.kubeadm.containerd_restarts).pending }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Configure and restart containerd
      ansible.builtin.include_tasks: tasks/nodes/containerd.yml
      # The difference has been shown.
      when: not ansible_check_mode

    - name: Check containerd
      ansible.builtin.import_tasks: tasks/nodes/containerd_serves.yml

- name: Install Kubernetes on the nodes
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('nodes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Install Kubernetes and its files
      ansible.builtin.import_tasks: tasks/site/install.yml

    - name: Create the cluster CA
      ansible.builtin.import_tasks: tasks/endpoint/authority.yml

- name: Set up the control plane endpoint
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('endpoint') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Set up the endpoint
      ansible.builtin.include_tasks: tasks/endpoint/{{ plan.inputs.endpoint_type }}.yml

- name: Check that the control planes are prepared
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('building') }}"
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

# In a new cluster, instead of the endpoint's play above. No client uses the endpoint yet, so its hosts need not keep in step.
- name: Set up the endpoint and prepare the workers
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('building') }}"
  gather_facts: false
  strategy: ansible.builtin.free
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Prepare the operating system and containerd
      ansible.builtin.include_tasks: tasks/site/prepare.yml
      when: inventory_hostname in __site_scope.hosts.deferred

    - name: Set up the endpoint
      ansible.builtin.include_tasks: tasks/endpoint/{{ plan.inputs.endpoint_type }}.yml

# Above all for a restore, which would stop the other control planes although the primary has not read the snapshot.
- name: Check that every host is prepared
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

- name: Initialise, restore or check the cluster
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('initialise') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Restore the control planes from the snapshot
      ansible.builtin.include_tasks: tasks/restore/control_planes.yml
      when: plan.restore is not none

    # The interrupted run may have ended the exemption already, or an operator may have undone it.
    - name: Exempt a continued restore from admission rules
      quorum.kubeadm.recovery_exemptions:
      when: procedure | default('') == 'restore' and plan.restore is none and inventory_hostname == plan.primary

    - name: Start the members of the dedicated etcd
      ansible.builtin.include_tasks: tasks/etcd/members.yml
      when: plan.restore is none and plan.etcd.joining | length > 0

    - name: Initialise the primary
      ansible.builtin.include_tasks: tasks/site/initialise.yml
      when: inventory_hostname == plan.primary and __site_scope.hosts.deferred | length == 0

- name: Initialise the cluster and install the workers
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('primary_and_deferred') }}"
  gather_facts: false
  strategy: ansible.builtin.free
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Initialise the primary, or install Kubernetes and its files
      ansible.builtin.include_tasks: "tasks/site/{{ node.control_plane | ternary('initialise', 'install') }}.yml"

- name: Configure the first control plane
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('new_primary') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Acquire the Lease of the new cluster
      quorum.kubeadm.procedure_lease:
        state: borrowed
        run: "{{ plan.lease.run }}"
        procedure: site
        until_exit: true
      when: plan.restore is none and not ansible_check_mode

    # Should this run fail, the node is no longer new to the next one.
    - name: Set the labels and taints of the primary
      ansible.builtin.import_tasks: tasks/site/marks.yml
      when: plan.restore is none

    # Without a certificate a kubelet shows no logs, which say why a pod network does not come up.
    - name: Set up approval of kubelet serving certificates
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubelet_certificates
        rolespec_validate: false
      when: plan.kubelet_certificates.requested

- name: Connect the workers to the restored control plane
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.planned_hosts('restore_staying') if procedure | default('') == 'restore' else [] }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Give nodes and pods the restored CA and keys
      ansible.builtin.include_tasks: tasks/restore/trust.yml
      when: not ansible_check_mode

- name: Check that every host can continue
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

- name: Prepare for nodes to join
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.planned_hosts('joining') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Remove stale nodes and etcd members
      ansible.builtin.include_tasks: tasks/join/forget.yml
      when: (plan.stale_nodes + plan.stale_members) | length > 0

    - name: Create the join credentials on the primary
      delegate_to: "{{ plan.primary }}"
      run_once: true
      block:
        - name: Create the join credentials
          quorum.kubeadm.join_credentials:
            control_plane: "{{ plan.joining_control_planes | length > 0 }}"
            endpoint: "{{ plan.endpoint.host_port }}"
          no_log: true
          register: minted
      rescue:
        # What hides the credentials hides kubeadm's words as well; the message itself never holds a secret.
        - name: Report why the join credentials were not created
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.msg }}"

- name: Join nodes and install the pod network
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.planned_hosts('joining', 'registering', 'primary') }}"
  gather_facts: false
  # Each at its own speed: a worker has joined in seconds.
  strategy: ansible.builtin.free
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Join the node, or install the pod network
      block:
        - name: Join all workers and one control plane
          ansible.builtin.include_tasks: tasks/join/node.yml
          when: inventory_hostname in plan.joining_workers + plan.joining_control_planes[:1]

        - name: Register nodes whose Node object was deleted
          quorum.kubeadm.node_registration:
            configuration: "{{ node.init_configuration }}"
          when: inventory_hostname in plan.registering

        - name: Install the charts that the pod network needs
          ansible.builtin.import_tasks: tasks/charts/releases.yml
          vars:
            charts_stage: apply
            charts_parts: [early]
          when: inventory_hostname == plan.primary

        - name: Install the pod network
          ansible.builtin.include_tasks: tasks/pod_network/{{ plan.charts.pod_network | ternary('chart', plan.inputs.pod_network) }}.yml
          when: inventory_hostname == plan.primary
      rescue:
        # A host that failed would be gone from here on, and with the last one the chance to take the credentials back.
        - name: Record the failure
          ansible.builtin.set_fact:
            trouble: "{{ ansible_failed_result.msg }}"

# The role lets them in one after the other. Not in the play above, since a host that waits for its turn keeps all others of strategy free waiting.
- name: Join the remaining control planes, one at a time
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.planned_hosts('joining_control_planes') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Join a control plane
      when: inventory_hostname in plan.joining_control_planes[1:]
      block:
        - name: Join the node
          ansible.builtin.include_tasks: tasks/join/node.yml
      rescue:
        # As above.
        - name: Record the failure
          ansible.builtin.set_fact:
            trouble: "{{ ansible_failed_result.msg }}"

- name: Finish
  hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('finish') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    # In this order, since credentials that are left tell the next run that labels may be missing.
    - name: Complete the joins
      block:
        - name: Set the labels and taints of new nodes
          ansible.builtin.import_tasks: tasks/site/marks.yml
          when: trouble is not defined
      always:
        - name: Revoke the join credentials
          quorum.kubeadm.join_credentials:
            state: absent
          when: plan.revoke
          delegate_to: "{{ plan.primary }}"
          run_once: true
          register: __site_revoked

    - name: Copy etcd's CA to the control planes
      ansible.builtin.include_tasks: tasks/etcd/control_planes.yml
      when: plan.etcd.needing_authority | length > 0 and not ansible_check_mode

    - name: Check that every node has joined
      ansible.builtin.assert:
        that: trouble is not defined
        fail_msg: "{{ trouble | default('') }}"
        quiet: true

    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

    - name: Configure approval of kubelet serving certificates on every control plane
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubelet_certificates
        rolespec_validate: false
      vars:
        kubelet_certificates_state: "{{ plan.kubelet_certificates.requested | ternary('present', 'absent') }}"
      when: >-
        inventory_hostname in plan.nodes and plan.nodes[inventory_hostname].control_plane
        and (plan.kubelet_certificates.requested or plan.kubelet_certificates.approver_goes)

    - name: Wait for the serving certificates of new kubelets
      ansible.builtin.wait_for:
        path: /var/lib/kubelet/pki/kubelet-server-current.pem
        timeout: 120
        msg: >-
          The kubelet has no serving certificate: `kubectl get csr` shows its request, and `journalctl -u quorum-kubelet-certificates` on a control
          plane why it was not approved.
      when: plan.kubelet_certificates.required and inventory_hostname in plan.nodes and (plan.initialise or inventory_hostname in plan.joining)

    - name: Wait until every node is Ready
      quorum.kubeadm.wait_for_cluster:
        nodes: "{{ plan.awaited }}"
        timeout: "{{ plan.inputs.pod_network_timeout }}"
      # The role of the pod network has waited for the nodes that were there.
      when: plan.inputs.pod_network != 'none' and (plan.initialise or (plan.joining + plan.registering) | length > 0)
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Wait for kube-proxy and CoreDNS
      quorum.kubeadm.wait_for_addons:
        nodes: "{{ plan.awaited }}"
        pod_network: "{{ plan.inputs.pod_network != 'none' }}"
        new_nodes: "{{ plan.initialise or (plan.joining + plan.registering) | length > 0 }}"
        timeout: "{{ plan.inputs.pod_network_timeout }}"
      when: not ansible_check_mode
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Spread CoreDNS over two nodes
      quorum.kubeadm.dns_spread:
        new_nodes: "{{ plan.initialise or plan.joining | length > 0 }}"
      # kubeadm leaves both replicas on the first node, and the first run on an adopted cluster changes nothing.
      when: plan.nodes | length > 1 and (plan.joining | length > 0 or not plan.inputs.kubeadm_defaults)
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: __site_spread

    - name: Install the charts
      ansible.builtin.import_tasks: tasks/charts/releases.yml
      vars:
        charts_stage: apply
        charts_parts: [late]
      run_once: true

    - name: Detect drift in kubeadm's files
      ansible.builtin.include_tasks: tasks/drift/files.yml
      when: inventory_hostname not in __site_scope.hosts.unchanged

    - name: Detect drift in the control plane files
      ansible.builtin.import_tasks: tasks/drift/own_files.yml

    - name: Release the Lease
      quorum.kubeadm.procedure_lease:
        state: returned
        run: "{{ plan.lease.run }}"
        procedure: site
      when: procedure | default('') != 'restore' and not ansible_check_mode
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Print the summary
      quorum.kubeadm.cluster_summary:
        cluster: "{{ living.cluster | default(omit) }}"
        corrections: "{{ __site_scope.corrections }}"
      run_once: true
