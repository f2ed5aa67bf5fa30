---
# `entry_point`: of the role. `version_change`: whether a member of the cluster gets another version.
- name: Install Kubernetes
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubernetes
    tasks_from: "{{ entry_point | default('main') }}"
    rolespec_validate: false
  vars:
    kubernetes_version: "{{ node.version }}"
    kubernetes_source: "{{ plan.inputs.install_source }}"
    kubernetes_repository_url: "{{ plan.inputs.repository_url | quorum.kubeadm._with_login(cluster_repository_url | default('')) }}"
    kubernetes_repository_key_url: "{{ plan.inputs.repository_key_url | quorum.kubeadm._with_login(cluster_repository_key_url | default('')) }}"
    kubernetes_repository_direct: "{{ plan.inputs.repository_url in plan.http_proxy.direct }}"
    kubernetes_bundle_path: "{{ node.bundle_path }}"
    kubernetes_image_repository: "{{ plan.inputs.image_repository }}"
    kubernetes_cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
    kubernetes_control_plane: "{{ node.control_plane }}"
    kubernetes_etcd_only: "{{ inventory_hostname in plan.etcd_hosts }}"
    kubernetes_allow_version_change: "{{ version_change | default(false) }}"
    kubernetes_existing: "{{ node.existing_programs }}"
    kubernetes_cri_socket: "{{ node.existing_runtime }}"
    kubernetes_node: "{{ found.node }}"
