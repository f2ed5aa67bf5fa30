---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Waits until the nodes and DNS work, installs cluster_charts, and prints the summary.
# It runs the role kubelet_certificates, and control_plane_files in check mode, to report drift.
- name: Finish
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('finish') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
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

    - name: Wait for the cloud controller manager
      ansible.builtin.import_tasks: tasks/site/cloud_controller.yml
      when: plan.cloud_controller is defined

    - name: Wait until every node is Ready
      quorum.kubeadm.wait_for_cluster:
        nodes: "{{ plan.awaited }}"
        timeout: "{{ plan.inputs.pod_network_timeout }}"
      # The role of the pod network has waited for the nodes that were there.
      when: plan.inputs.pod_network != 'none' and (plan.initialise or (plan.joining + plan.registering) | length > 0)
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Wait for kube-proxy and CoreDNS
      quorum.kubeadm._addons:
        wait_for_addons:
          nodes: "{{ plan.awaited }}"
          pod_network: "{{ plan.inputs.pod_network != 'none' }}"
          new_nodes: "{{ plan.initialise or (plan.joining + plan.registering) | length > 0 }}"
          timeout: "{{ plan.inputs.pod_network_timeout }}"
      when: not ansible_check_mode
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: __site_addons

    - name: Spread CoreDNS over two nodes
      quorum.kubeadm._addons:
        dns_spread:
          new_nodes: "{{ plan.initialise or plan.joining | length > 0 }}"
      # kubeadm leaves both replicas on the first node, and the first run on an adopted cluster changes nothing.
      when: plan.nodes | length > 1 and (plan.joining | length > 0 or not plan.inputs.kubeadm_defaults)
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: __site_spread

    - name: Set which pods are evicted early from a lost node
      quorum.kubeadm._dns_and_api:
        evictions: "{{ __work.evictions }}"
      vars:
        __work: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster | default({}, true), 'finish') }}"
      when: __work | length > 0 and not (ansible_check_mode and (plan.initialise or plan.restore is not none))
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: __site_evictions

    - name: Install the charts
      ansible.builtin.import_tasks: tasks/charts/releases.yml
      vars:
        charts_stage: apply
        charts_parts: [late]
      run_once: true

    # A chart may be what CoreDNS waits for. A restore has to end without it, since it installs none.
    - name: Check what the charts were needed for
      ansible.builtin.include_tasks: tasks/site/after_charts.yml
      when:
        - plan.cloud_controller.after | default('') == 'late_charts' or __site_addons.dns_unscheduled | default(false)
        - "'restore' not in plan.words"
      run_once: true

    - name: Take the first snapshot of etcd
      # systemd_service has no time limit. A snapshot that needs longer goes on.
      ansible.builtin.command:
        argv: [timeout, "120", systemctl, start, quorum-etcd-snapshots.service]
      vars:
        __site_node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
      # A reset keeps the snapshots of the former cluster.
      when:
        - plan.inputs.snapshot_schedule | length > 0 and __site_node.runs_etcd and not ansible_check_mode
        - __site_node.step != 'none' or plan.restore is not none or not (found.node.snapshots.scheduled and found.node.snapshots.last)
      register: __site_snapshot
      changed_when: __site_snapshot.rc == 0
      failed_when: false

    - name: Report a missing first snapshot
      ansible.builtin.debug:
        msg: "Warning: {{ inventory_hostname }} has no snapshot of etcd yet. See `journalctl -u quorum-etcd-snapshots` there."
      when: __site_snapshot.rc | default(0) != 0

    - name: End the play if other procedures follow
      ansible.builtin.meta: end_play
      when: __site_is_first | default(false)

    - name: Try the uploads
      ansible.builtin.include_tasks: tasks/nodes/first_upload.yml
      when: plan.inputs.snapshot_destination | length > 0

    - name: Detect drift in kubeadm's files
      ansible.builtin.include_tasks: tasks/drift/files.yml
      when: inventory_hostname not in __site_scope.hosts.unchanged

    - name: Detect drift in the control plane files
      ansible.builtin.import_tasks: tasks/drift/own_files.yml

    - name: Release the Lease
      quorum.kubeadm._procedure_lease:
        state: returned
        run: "{{ plan.lease.run }}"
        procedure: site
      when: not __site_keeps_lease | default(false) and not ansible_check_mode
      delegate_to: "{{ plan.primary }}"
      run_once: true

    - name: Print the summary
      quorum.kubeadm._plan:
        step: summary
        cluster: "{{ living.cluster | combine(__after_init, __after_calico, __after_joins) if living.cluster is defined else omit }}"
        corrections: "{{ __site_scope.corrections }}"
      vars:
        __after_init: "{{ hostvars[plan.primary].__visit_dns_and_api.cluster | default({}) }}"
        __after_calico: "{{ hostvars[plan.primary].__site_calico_pings.cluster | default({}) }}"
        __after_joins: "{{ __site_evictions.cluster | default({}) }}"
      run_once: true
