---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __haproxy_found
  when: haproxy_node | length == 0

- name: Install | Install HAProxy with APT
  quorum.kubeadm.apt_packages:
    packages: [haproxy]
  when: __haproxy_packages == 'deb'

- name: Install | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: __haproxy_packages != 'deb'

- name: Install | Install HAProxy with DNF
  ansible.builtin.dnf:
    name: haproxy
    lock_timeout: 600
  when: __haproxy_packages != 'deb'
