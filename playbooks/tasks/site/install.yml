---
- name: Install Kubernetes
  ansible.builtin.import_tasks: ../nodes/kubernetes.yml
  vars:
    # A snapshot may be of an older version, to which there is no other way back.
    version_change: "{{ plan.restore is not none }}"
  when: not node.left_to_upgrade

- name: Write the kubeadm patches
  ansible.builtin.import_tasks: ../nodes/patches.yml

# On a member, reconfigure does that, in step with the controller managers.
- name: Shorten the kubelet's timeouts for the node loss budget
  quorum.kubeadm.config_files:
    files: "{{ plan.inputs.node_loss_budget | quorum.kubeadm._heartbeat_files }}"
    restart_units: [kubelet.service]
  when:
    - plan.inputs.node_loss_budget is not none and node.step != 'none' and inventory_hostname in plan.nodes
    # A restore must not restart a kubelet for a newer text of the same budget: without an API server, it would forget its pods.
    - node.step != 'register' or found.node.heartbeats.budget | default(0) != plan.inputs.node_loss_budget

- name: Write the control plane files
  ansible.builtin.import_tasks: ../nodes/control_plane_files.yml
  when: plan.restore is none

- name: Schedule etcd snapshots
  ansible.builtin.include_role:
    name: quorum.kubeadm.etcd_snapshots
    rolespec_validate: false
  vars:
    etcd_snapshots_schedule: "{{ plan.inputs.snapshot_schedule }}"
    etcd_snapshots_keep: "{{ plan.retention.snapshots }}"
  # Also where the schedule of an earlier run is to go.
  when: node.runs_etcd and (plan.inputs.snapshot_schedule | length > 0 or found.node.snapshots.scheduled)

- name: Schedule the upload of archives
  ansible.builtin.include_role:
    name: quorum.kubeadm.snapshot_uploads
    rolespec_validate: false
  vars:
    snapshot_uploads_destination: "{{ plan.inputs.snapshot_destination }}"
    snapshot_uploads_schedule: "{{ plan.inputs.snapshot_schedule }}"
    snapshot_uploads_recipients: "{{ plan.inputs.snapshot_recipients }}"
    snapshot_uploads_keep: "{{ plan.retention.uploads }}"
    snapshot_uploads_days: "{{ plan.retention.upload_days }}"
    snapshot_uploads_bundle_path: "{{ node.bundle_path }}"
    snapshot_uploads_node: "{{ found.node }}"
    # Past the plan, which holds no secret.
    snapshot_uploads_s3: "{{ cluster_snapshot_s3 | default({}, true) }}"
    snapshot_uploads_proxy:
      HTTP_PROXY: "{{ cluster_http_proxy | default('', true) }}"
      HTTPS_PROXY: "{{ cluster_https_proxy | default('', true) }}"
      NO_PROXY: "{{ plan.http_proxy.given | ternary(plan.http_proxy.exceptions | join(','), '') }}"
  when: node.control_plane and (plan.inputs.snapshot_destination | length > 0 or found.node.uploads.installed | default(false))

- name: Schedule the renewal of certificates
  ansible.builtin.include_role:
    name: quorum.kubeadm.renewal_timer
    rolespec_validate: false
  vars:
    renewal_timer_schedule: "{{ plan.inputs.renewal_schedule }}"
    renewal_timer_balancer: "{{ plan.endpoint.balancer | default({}) if inventory_hostname in plan.reporters else {} }}"
    renewal_timer_cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
  when: plan.inputs.renewal_schedule | length > 0 or found.node.renewal.installed | default(false)
