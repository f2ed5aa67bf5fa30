---
# Apart from the kubelet's files, a change of which restarts it. No node needs crictl to run, so a source that lacks it fails nothing.
- name: Crictl | Install crictl from the bundle
  quorum.kubeadm.bundle_files:
    path: "{{ kubernetes_bundle_path }}"
    files:
      - {src: bin/crictl, dest: /usr/bin/, optional: true}
  when: kubernetes_source == 'bundle'
  register: __kubernetes_crictl_copied

# The repository has one minor version of it, so the latest is the right one.
- name: Crictl | Install cri-tools
  quorum.kubeadm._host_packages:
    packages: [cri-tools]
    package_format: "{{ __kubernetes_node.system.packages }}"
    state: latest
    optional: true
    disable_excludes: kubernetes
  when: __kubernetes_installs_cri_tools
  register: __kubernetes_crictl_installed
