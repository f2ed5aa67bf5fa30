---
- name: Rpm | Add the package repository
  ansible.builtin.yum_repository:
    name: kubernetes
    description: Kubernetes
    baseurl: "{{ __kubernetes_access.url }}/rpm/"
    # DNF writes URLs into logs that everybody can read.
    username: "{{ __kubernetes_access.username or omit }}"
    password: "{{ __kubernetes_access.password or omit }}"
    mode: "{{ '0600' if __kubernetes_access.username else omit }}"
    gpgkey: "{{ (__kubernetes_rpm_key_url | quorum.kubeadm._split_login).url }}"
    gpgcheck: true
    proxy: "{{ kubernetes_repository_direct | ternary('', omit) }}"
    # An update of the system passes over them; this is how upstream holds them.
    exclude: [kubelet, kubeadm, kubectl, cri-tools, kubernetes-cni]
  # The file that is replaced may have a login too.
  no_log: true
  register: __kubernetes_repository

- name: Rpm | Wait for other package managers, and check the repository's key
  quorum.kubeadm._package_manager:
    wait: true
    installs_from: kubernetes
    key_urls: {kubernetes: "{{ __kubernetes_rpm_key_url }}"}
  when: __kubernetes_outdated
  register: __kubernetes_waited

- name: Rpm | Install the packages
  ansible.builtin.dnf:
    name: "{{ __kubernetes_programs | product(['-' ~ kubernetes_version]) | map('join') }}"
    disable_excludes: kubernetes
    allow_downgrade: true
    update_cache: true
    lock_timeout: 600
  when:
    # What is installed needs no network, which dnf asks in any case.
    - __kubernetes_outdated
    # In check mode the package manager does not know a new repository yet.
    - not (ansible_check_mode and __kubernetes_repository is changed)
  register: __kubernetes_installed

- name: Rpm | Configure the kubelet service and graceful API server shutdown
  quorum.kubeadm.config_files:
    files: "{{ __kubernetes_texts }}"
    # A kubelet that runs gets the new program. Where none does, kubeadm starts it when it has configured it; before that it could only fail.
    restart_units: "{{ __kubernetes_run_units }}"
    boot_units: "{{ __kubernetes_boot_units }}"
  register: __kubernetes_configured
