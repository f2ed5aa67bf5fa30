---
- name: Install | Install HAProxy
  quorum.kubeadm.host_packages:
    packages: [haproxy]
    package_format: "{{ __haproxy_packages }}"
