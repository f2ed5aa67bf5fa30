---
requires_ansible: ">=2.19.0"

plugin_routing:
  # All that have no action of their own.
  modules:
    address_handover: &on_host {action_plugin: quorum.kubeadm.host_module}
    admission_info: *on_host
    api_extension_info: *on_host
    api_server_answers: *on_host
    api_server_certificate: *on_host
    api_server_flags: *on_host
    apply_manifests: *on_host
    apt_packages: *on_host
    apt_source: *on_host
    authority_dependents: *on_host
    balancer_mark: *on_host
    balancer_probe: *on_host
    balancer_watch: *on_host
    calico_info: *on_host
    closed_ports: *on_host
    config_files: *on_host
    containerd_registries: *on_host
    containerd_trial: *on_host
    control_plane_trial: *on_host
    dead_machine: *on_host
    dns_and_api: *on_host
    dns_spread: *on_host
    drill_access: *on_host
    drill_fault: *on_host
    drill_health: *on_host
    drill_leaders: *on_host
    drill_load: *on_host
    drill_pod_probe: *on_host
    drill_pods: *on_host
    drill_stalls: *on_host
    drill_timings: *on_host
    encryption_in_force: *on_host
    encryption_keys: *on_host
    endpoint_config_maps: *on_host
    endpoint_kubeconfigs: *on_host
    etcd_defragment: *on_host
    etcd_leader: *on_host
    etcd_member: *on_host
    etcd_old_values: *on_host
    etcd_repair: *on_host
    etcd_snapshot: *on_host
    etcd_upgrade: *on_host
    file_part: *on_host
    forwarded_node: *on_host
    gate_command: *on_host
    host_firewall: *on_host
    hosts_entries: *on_host
    interrupted_packages: *on_host
    join_credentials: *on_host
    kubeadm_certificates: *on_host
    kubeadm_config_maps: *on_host
    kubeadm_etcd: *on_host
    kubeadm_images: *on_host
    kubeadm_init: *on_host
    kubeadm_join: *on_host
    kubeadm_reconfigure: *on_host
    kubeadm_upgrade: *on_host
    kubeadm_upload: *on_host
    repair_objects: *on_host
    repair_taint: *on_host
    kubelet_bootstrap: *on_host
    kubelet_checkpoint: *on_host
    lost_node: *on_host
    maintenance_gate: *on_host
    manifest_edits_info: *on_host
    node_address: *on_host
    node_info: *on_host
    node_leftovers: *on_host
    node_marks: *on_host
    node_registration: *on_host
    node_reset: *on_host
    node_room: *on_host
    node_serving: *on_host
    node_withdrawal: *on_host
    node_settings: *on_host
    object_rewrite: *on_host
    old_endpoint: *on_host
    old_proxy: *on_host
    package_manager: *on_host
    package_proxy: *on_host
    pending_hook: *on_host
    pod_probe: *on_host
    pod_restart: *on_host
    proxy_info: *on_host
    proxy_server: *on_host
    recovery_exemptions: *on_host
    repair_files: *on_host
    repair_encryption: *on_host
    replaced_control_plane: *on_host
    repair_lock: *on_host
    repository_probe: *on_host
    restored_trust: *on_host
    rotation_stage: *on_host
    run_processes: *on_host
    shared_keys: *on_host
    static_pods: *on_host
    stored_encryption: *on_host
    tls_probe: *on_host
    trial_pod: *on_host
    vrrp_probe: *on_host
    wait_for_addons: *on_host
    used_images_info: *on_host
    wait_for_cloud_controller: *on_host
    wait_for_cluster: *on_host
    wave_info: *on_host
    workload_info: *on_host
  # The import paths of earlier releases, for modules on targets.
  module_utils:
    api_server:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.api_server
    apt_sources:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources
    backups:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.backups
    balancer:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.balancer
    balancer_listener:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.balancer_listener
    bootstrap_tokens:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens
    bundle_files:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.bundle_files
    bundle_images:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.bundle_images
    calico_manifest:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.calico_manifest
    certificates:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._pki.certificates
    closed_ports:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.closed_ports
    cluster_bundle:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_bundle
    cluster_checks:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_checks
    cluster_endpoint:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_endpoint
    cluster_inputs:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_inputs
    cluster_model:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_model
    cluster_plan:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_plan
    cluster_state:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state
    cluster_wait:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.cluster_wait
    command:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.command
    config_files:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.config_files
    containerd_facts:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts
    control_plane:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane
    daemon_rollout:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.daemon_rollout
    drain_facts:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.drain_facts
    drill_access:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_access
    drill_analysis:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_analysis
    drill_background:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background
    drill_client:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.drill_client
    drill_faults:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.drill_faults
    drill_guard:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_guard
    drill_health:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_health
    drill_load:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_load
    drill_page:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_page
    drill_scene:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_scene
    drill_timings:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.drill_timings
    encryption_at_rest:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest
    etcd:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.etcd
    etcd_snapshot:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_snapshot
    etcdutl:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl
    failover:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.failover
    file_parts:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts
    firewall:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall
    haproxy_socket:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket
    host_pods:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods
    hosts_change:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change
    hosts_file:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file
    interrupted_packages:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages
    kept_files:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.kept_files
    kubeadm_config:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.kubeadm_config
    kubeadm_output:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output
    kubeadm_render:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render
    kubeadm_run:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run
    kubeconfig_copies:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.kubeconfig_copies
    kubectl:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.kubectl
    kubelet:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet
    kubelet_server:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server
    kubelet_serving:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_serving
    machine:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.machine
    machine_condition:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.machine_condition
    maintenance_gate:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.maintenance_gate
    manifest_source:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.manifest_source
    manifests:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.manifests
    membership:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.membership
    neighbour:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.neighbour
    node_certificates:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates
    node_cleaning:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning
    node_drain:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_drain
    node_ip:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_ip
    node_remains:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains
    node_serving:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_serving
    node_settings:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings
    node_state:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.node_state
    object_rewrite:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.object_rewrite
    old_manifests:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.old_manifests
    package_proxy:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy
    packet_filter:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.packet_filter
    pod_interfaces:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces
    pod_probe:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.pod_probe
    ports:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports
    procedure_lease:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.procedure_lease
    proxied_server:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server
    proxy_state:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.proxy_state
    proxy_status:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxy_status
    reconfiguration:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration
    registries:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.registries
    replaced_node:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.replaced_node
    repository_probe:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_probe
    restored_node:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node
    run_processes:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes
    scheduled_snapshots:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.scheduled_snapshots
    shared_keys:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.shared_keys
    state_file:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file
    static_pods:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods
    text_files:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.text_files
    tls_answer:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._pki.tls_answer
    unit_files:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.unit_files
    upgrade_facts:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.upgrade_facts
    verification:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.verification
    vrrp:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp
    vrrp_probe:
      redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp_probe

# The same for code on the controller.
import_redirection:
  ansible_collections.quorum.kubeadm.plugins.filter.serving:
    redirect: ansible_collections.quorum.kubeadm.plugins.filter.hostvars
  ansible_collections.quorum.kubeadm.plugins.module_utils.api_server:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.api_server
  ansible_collections.quorum.kubeadm.plugins.module_utils.apt_sources:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_sources
  ansible_collections.quorum.kubeadm.plugins.module_utils.backups:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.backups
  ansible_collections.quorum.kubeadm.plugins.module_utils.balancer:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.balancer
  ansible_collections.quorum.kubeadm.plugins.module_utils.balancer_listener:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.balancer_listener
  ansible_collections.quorum.kubeadm.plugins.module_utils.bootstrap_tokens:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens
  ansible_collections.quorum.kubeadm.plugins.module_utils.bundle_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.bundle_files
  ansible_collections.quorum.kubeadm.plugins.module_utils.bundle_images:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.bundle_images
  ansible_collections.quorum.kubeadm.plugins.module_utils.calico_manifest:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.calico_manifest
  ansible_collections.quorum.kubeadm.plugins.module_utils.certificates:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._pki.certificates
  ansible_collections.quorum.kubeadm.plugins.module_utils.closed_ports:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.closed_ports
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_bundle:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_bundle
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_checks
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_endpoint:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_endpoint
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_inputs:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_inputs
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_model:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_model
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_plan:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_plan
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_state:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state
  ansible_collections.quorum.kubeadm.plugins.module_utils.cluster_wait:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.cluster_wait
  ansible_collections.quorum.kubeadm.plugins.module_utils.command:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.command
  ansible_collections.quorum.kubeadm.plugins.module_utils.config_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.config_files
  ansible_collections.quorum.kubeadm.plugins.module_utils.containerd_facts:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts
  ansible_collections.quorum.kubeadm.plugins.module_utils.control_plane:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane
  ansible_collections.quorum.kubeadm.plugins.module_utils.daemon_rollout:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.daemon_rollout
  ansible_collections.quorum.kubeadm.plugins.module_utils.drain_facts:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.drain_facts
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_access:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_access
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_analysis:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_analysis
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_background:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_client:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.drill_client
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_faults:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.drill_faults
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_guard:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_guard
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_health:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_health
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_load:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_load
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_page:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_page
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_scene:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.drill_scene
  ansible_collections.quorum.kubeadm.plugins.module_utils.drill_timings:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.drill_timings
  ansible_collections.quorum.kubeadm.plugins.module_utils.encryption_at_rest:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest
  ansible_collections.quorum.kubeadm.plugins.module_utils.etcd:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.etcd
  ansible_collections.quorum.kubeadm.plugins.module_utils.etcd_snapshot:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_snapshot
  ansible_collections.quorum.kubeadm.plugins.module_utils.etcdutl:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl
  ansible_collections.quorum.kubeadm.plugins.module_utils.failover:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.failover
  ansible_collections.quorum.kubeadm.plugins.module_utils.file_parts:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts
  ansible_collections.quorum.kubeadm.plugins.module_utils.firewall:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall
  ansible_collections.quorum.kubeadm.plugins.module_utils.haproxy_socket:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket
  ansible_collections.quorum.kubeadm.plugins.module_utils.host_pods:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods
  ansible_collections.quorum.kubeadm.plugins.module_utils.hosts_change:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change
  ansible_collections.quorum.kubeadm.plugins.module_utils.hosts_file:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file
  ansible_collections.quorum.kubeadm.plugins.module_utils.interrupted_packages:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages
  ansible_collections.quorum.kubeadm.plugins.module_utils.kept_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.kept_files
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubeadm_config:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.kubeadm_config
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubeadm_output:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubeadm_render:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubeadm_run:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubeconfig_copies:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.kubeconfig_copies
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubectl:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.kubectl
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubelet:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubelet_server:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server
  ansible_collections.quorum.kubeadm.plugins.module_utils.kubelet_serving:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_serving
  ansible_collections.quorum.kubeadm.plugins.module_utils.machine:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.machine
  ansible_collections.quorum.kubeadm.plugins.module_utils.machine_condition:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.machine_condition
  ansible_collections.quorum.kubeadm.plugins.module_utils.maintenance_gate:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.maintenance_gate
  ansible_collections.quorum.kubeadm.plugins.module_utils.manifest_source:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.manifest_source
  ansible_collections.quorum.kubeadm.plugins.module_utils.manifests:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.manifests
  ansible_collections.quorum.kubeadm.plugins.module_utils.membership:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.membership
  ansible_collections.quorum.kubeadm.plugins.module_utils.neighbour:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.neighbour
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_certificates:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_cleaning:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_drain:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_drain
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_ip:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_ip
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_remains:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_serving:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_serving
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_settings:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings
  ansible_collections.quorum.kubeadm.plugins.module_utils.node_state:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.node_state
  ansible_collections.quorum.kubeadm.plugins.module_utils.object_rewrite:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.object_rewrite
  ansible_collections.quorum.kubeadm.plugins.module_utils.old_manifests:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.old_manifests
  ansible_collections.quorum.kubeadm.plugins.module_utils.package_proxy:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy
  ansible_collections.quorum.kubeadm.plugins.module_utils.packet_filter:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.packet_filter
  ansible_collections.quorum.kubeadm.plugins.module_utils.pod_interfaces:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces
  ansible_collections.quorum.kubeadm.plugins.module_utils.pod_probe:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._kube.pod_probe
  ansible_collections.quorum.kubeadm.plugins.module_utils.ports:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports
  ansible_collections.quorum.kubeadm.plugins.module_utils.procedure_lease:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.procedure_lease
  ansible_collections.quorum.kubeadm.plugins.module_utils.proxied_server:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server
  ansible_collections.quorum.kubeadm.plugins.module_utils.proxy_state:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.proxy_state
  ansible_collections.quorum.kubeadm.plugins.module_utils.proxy_status:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxy_status
  ansible_collections.quorum.kubeadm.plugins.module_utils.reconfiguration:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration
  ansible_collections.quorum.kubeadm.plugins.module_utils.registries:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._host.registries
  ansible_collections.quorum.kubeadm.plugins.module_utils.replaced_node:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.replaced_node
  ansible_collections.quorum.kubeadm.plugins.module_utils.repository_probe:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_probe
  ansible_collections.quorum.kubeadm.plugins.module_utils.restored_node:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node
  ansible_collections.quorum.kubeadm.plugins.module_utils.run_processes:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes
  ansible_collections.quorum.kubeadm.plugins.module_utils.scheduled_snapshots:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.scheduled_snapshots
  ansible_collections.quorum.kubeadm.plugins.module_utils.shared_keys:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.shared_keys
  ansible_collections.quorum.kubeadm.plugins.module_utils.state_file:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file
  ansible_collections.quorum.kubeadm.plugins.module_utils.static_pods:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods
  ansible_collections.quorum.kubeadm.plugins.module_utils.text_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.text_files
  ansible_collections.quorum.kubeadm.plugins.module_utils.tls_answer:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._pki.tls_answer
  ansible_collections.quorum.kubeadm.plugins.module_utils.unit_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.unit_files
  ansible_collections.quorum.kubeadm.plugins.module_utils.upgrade_facts:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._state.upgrade_facts
  ansible_collections.quorum.kubeadm.plugins.module_utils.verification:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.verification
  ansible_collections.quorum.kubeadm.plugins.module_utils.vrrp:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp
  ansible_collections.quorum.kubeadm.plugins.module_utils.vrrp_probe:
    redirect: ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp_probe
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.address_choice:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.address_choice
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.ansible_values:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.api_server_fields:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.api_server_fields
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.api_server_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.api_server_files
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.balancer_verdict:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.balancer_verdict
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.bundle_action:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.bundle_action
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.calico_manifest:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.calico_manifest
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_bundle:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources.cluster_bundle
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.cluster_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_endpoint:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_endpoint
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_inputs:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_inputs
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_model:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_model
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_plan:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_plan
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_questions:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_questions
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.cluster_summary:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.cluster_summary
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.component_fields:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_fields
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.component_flags:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_flags
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.connections:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.containerd_config:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.containerd_config
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.containerd_settings:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.containerd_settings
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.controller_action:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drain_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.drain_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drift:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drift_action:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.drift_action
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drill_analysis:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drill_overload:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_overload
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drill_page:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_page
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.drill_scene:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.encryption:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.encryption
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.encryption_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.encryption_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.endpoint_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.endpoint_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.etcd_topology:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd.topology
  ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd_topology:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd.topology
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.etcd_upkeep:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.etcd_defragment.plan
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.failover:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.failover
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.feature_gates:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.feature_gates
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.firewall_rules:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.firewall_rules
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.http_proxy:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.http_proxy
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.input_conversion:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.input_kinds:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.inventory_groups:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.inventory_groups
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.inventory_lines:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeadm_documents:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.kubeadm_documents
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeadm_edits:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_edits
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeadm_fields:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeadm_patches:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.kubeadm_patches
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeadm_settings:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_settings
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubeconfig:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.kubeconfig
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.kubelet_certificates:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.kubelet_certificates
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.left_behind:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.left_behind
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.machine_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.machine_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.manifest_source:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources.manifest_source
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.member_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.member_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.network_tests:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.network_tests
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.new_nodes:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.new_nodes
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.node_files:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.node_files
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.node_marks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.node_marks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.obstacles:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.obstacles
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.other_variables:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.package_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.package_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.package_repository:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources.package_repository
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.phrases:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.preservation:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.preservation
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.procedure_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.procedure_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.procedure_report:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure_report
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.procedure_run:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure_run
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.procedures:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.procedures
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.reboot:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.reboot
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.reconfigure:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.steps
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.removal:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.removal
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.removal_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.removal_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.renewal:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.renewal
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.restoration:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.restoration
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.secret_modules:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.security_profile:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.security_profile
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.snapshot_archive:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.snapshot_archive
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.snapshot_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.snapshot_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.unsupported_clusters:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.unsupported_clusters
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.upgrade:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.upgrade
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.upgrade_checks:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.checks.upgrade_checks
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.vault:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.vault
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.verification:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.verification
  ansible_collections.quorum.kubeadm.plugins.plugin_utils.visits:
    redirect: ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.visits
