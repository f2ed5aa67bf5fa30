---
- name: Install | Install nftables
  quorum.kubeadm._host_packages:
    packages: [nftables]
    system: "{{ firewall_node.system | default({}) }}"
    bundle: "{{ firewall_bundle_path }}"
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
