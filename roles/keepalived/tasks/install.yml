---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __keepalived_found
  when: keepalived_node | length == 0

- name: Install | Install keepalived with APT
  quorum.kubeadm.apt_packages:
    packages: [keepalived]
  when: __keepalived_packages == 'deb'

- name: Install | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: __keepalived_packages != 'deb'

- name: Install | Install keepalived with DNF
  ansible.builtin.dnf:
    name: keepalived
    lock_timeout: 600
  when: __keepalived_packages != 'deb'
