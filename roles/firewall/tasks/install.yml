---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __firewall_found
  when: firewall_node | length == 0

- name: Install | Install nftables with APT
  quorum.kubeadm.apt_packages:
    packages: [nftables]
  when: (firewall_node | default(__firewall_found.node, true)).system.packages == 'deb'
  register: __firewall_deb

- name: Install | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: (firewall_node | default(__firewall_found.node, true)).system.packages != 'deb'
  register: __firewall_waited

- name: Install | Install nftables with DNF
  ansible.builtin.dnf:
    name: nftables
    lock_timeout: 600
  when: (firewall_node | default(__firewall_found.node, true)).system.packages != 'deb'
  register: __firewall_rpm

- name: Install | Load the rules
  ansible.builtin.systemd_service:
    name: quorum-kubeadm-firewall.service
    state: started
    enabled: true
    daemon_reload: true
  # Nothing was written in check mode.
  when: not ansible_check_mode
  register: __firewall_loaded
