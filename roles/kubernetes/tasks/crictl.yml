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
- name: Crictl | Install cri-tools with APT
  quorum.kubeadm.apt_packages:
    packages: [cri-tools]
    state: latest
  when: __kubernetes_installs_cri_tools and __kubernetes_node.system.packages == 'deb'
  register: __kubernetes_crictl_deb
  ignore_errors: true

- name: Crictl | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: __kubernetes_installs_cri_tools and __kubernetes_node.system.packages != 'deb'
  register: __kubernetes_crictl_waited

- name: Crictl | Install cri-tools with DNF
  ansible.builtin.dnf:
    name: cri-tools
    state: latest  # noqa: package-latest
    disable_excludes: kubernetes
    lock_timeout: 600
  when: __kubernetes_installs_cri_tools and __kubernetes_node.system.packages != 'deb'
  register: __kubernetes_crictl_rpm
  ignore_errors: true
