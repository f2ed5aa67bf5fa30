---
- name: Deb | Add the package repository
  quorum.kubeadm.apt_source:
    name: kubernetes
    uri: "{{ __kubernetes_url }}/deb/"
    suite: /
    key_url: "{{ kubernetes_repository_key_url | default(__kubernetes_url ~ '/deb/Release.key', true) }}"
    # What is installed needs no network.
    packages: "{{ __kubernetes_outdated | ternary(__kubernetes_packages, []) }}"
  register: __kubernetes_repository

- name: Deb | Install and hold the Kubernetes packages
  quorum.kubeadm._apt_packages:
    packages: "{{ __kubernetes_packages }}"
    hold: true
  when:
    # What came from a bundle is no package: apt would want its repository for it, and has nothing to hold.
    - __kubernetes_outdated or __kubernetes_node.kubeadm.package is not none
    # In check mode the package manager does not learn what a new repository has.
    - __kubernetes_repository.known or not ansible_check_mode
  register: __kubernetes_installed

- name: Deb | Download the packages that are installed after the drain
  quorum.kubeadm._apt_packages:
    packages: ["kubelet={{ kubernetes_version }}-*", "kubectl={{ kubernetes_version }}-*"]
    download_only: true
  when: __kubernetes_outdated and not __kubernetes_with_kubelet
  register: __kubernetes_downloaded

- name: Deb | Configure the kubelet service and graceful API server shutdown
  quorum.kubeadm.config_files:
    files: "{{ __kubernetes_texts }}"
    # A kubelet that runs gets the new program. Where none does, kubeadm starts it when it has configured it; before that it could only fail.
    restart_units: "{{ __kubernetes_run_units }}"
    boot_units: "{{ __kubernetes_boot_units }}"
  register: __kubernetes_configured
