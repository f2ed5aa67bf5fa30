---
# The endpoint is the first control plane itself here: the roles under test must not need a proxy.
- name: Prepare the nodes
  hosts: first:second:worker
  gather_facts: false
  vars_files: [../kubeadm_init/vars.yml]
  roles:
    - role: quorum.kubeadm.node
      vars: {node_kernel_modules: [], node_swap: keep}
    - role: quorum.kubeadm.endpoint
      vars: {endpoint_name: api.lab.test, endpoint_address: 198.18.84.11}
    - role: quorum.kubeadm.containerd
      vars: {containerd_source: bundle, containerd_bundle_path: "{{ bundle }}", containerd_systemd_cgroup: false, containerd_restrict_oom_score_adj: true}
    - role: quorum.kubeadm.kubernetes
      vars:
        kubernetes_source: bundle
        kubernetes_bundle_path: "{{ bundle }}"
        kubernetes_control_plane: "{{ inventory_hostname not in groups['worker'] }}"
