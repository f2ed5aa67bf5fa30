---
- name: Exempt the daemons from automatic restarts, and renew repository keys
  quorum.kubeadm._package_manager:
    daemons: "{{ plan.package_managers[inventory_hostname] }}"
    key_urls:
      kubernetes: "{{ plan.inputs.repository_key_url | quorum.kubeadm._with_login(cluster_repository_key_url | default('')) }}"
      containerd: "{{ plan.inputs.containerd_repository_key_url | quorum.kubeadm._with_login(cluster_containerd_repository_key_url | default('')) }}"
  when: inventory_hostname in plan.package_managers
