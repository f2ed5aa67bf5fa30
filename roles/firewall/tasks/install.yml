---
- name: Install | Install nftables
  quorum.kubeadm.host_packages:
    packages: [nftables]
    package_format: "{{ firewall_node.system.packages | default('') }}"
  register: __firewall_installed

- name: Install | Load the rules
  ansible.builtin.systemd_service:
    name: quorum-kubeadm-firewall.service
    state: started
    enabled: true
    daemon_reload: true
  # Nothing was written in check mode.
  when: not ansible_check_mode
  register: __firewall_loaded
