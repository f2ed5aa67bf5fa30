---
# `entry_point`: of the role.
- name: Install and configure containerd
  ansible.builtin.import_role:
    name: quorum.kubeadm.containerd
    tasks_from: "{{ entry_point | default('main') }}"
    rolespec_validate: false
  vars:
    containerd_source: "{{ plan.containerd.source }}"
    containerd_version: "{{ plan.inputs.containerd_version }}"
    containerd_preferred_version: "{{ plan.containerd.preferred_version }}"
    containerd_keep: "{{ node.keeps_containerd }}"
    containerd_defer_restart: "{{ defer_restart | default(false) }}"
    containerd_config: "{{ node.inputs.containerd_config }}"
    containerd_repository_url: "{{ plan.inputs.containerd_repository_url | quorum.kubeadm._with_login(cluster_containerd_repository_url | default('')) }}"
    containerd_repository_key_url: >-
      {{ plan.inputs.containerd_repository_key_url | quorum.kubeadm._with_login(cluster_containerd_repository_key_url | default('')) }}
    containerd_bundle_path: "{{ node.bundle_path }}"
    containerd_repository_direct: "{{ plan.inputs.containerd_repository_url in plan.http_proxy.direct }}"
    # Past the plan, which holds no secret.
    containerd_registry_mirrors: "{{ cluster_registry_mirrors | default([], true) }}"
    containerd_http_proxy: "{{ cluster_http_proxy | default('', true) }}"
    containerd_https_proxy: "{{ cluster_https_proxy | default('', true) }}"
    containerd_no_proxy: "{{ plan.http_proxy.exceptions }}"
    containerd_sandbox_image: "{{ node.sandbox_image }}"
    containerd_systemd_cgroup: "{{ plan.containerd.systemd_cgroup }}"
    containerd_restrict_oom_score_adj: "{{ plan.inputs.restrict_oom_score_adj }}"
    containerd_node: "{{ found.node }}"
  when: node.existing_runtime | length == 0
