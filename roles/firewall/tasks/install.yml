---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __firewall_found
  when: firewall_node | length == 0

- name: Install | Install nftables with APT
  when: (firewall_node | default(__firewall_found.node, true)).system.packages == 'deb'
  block:
    - name: Install | Install nftables
      # Ansible gives up all other hosts of a play for which any error is fatal, also where the failure is rescued.
      any_errors_fatal: false
      ansible.builtin.apt:
        name: nftables
        update_cache: true
        cache_valid_time: 86400
        install_recommends: false
        # A new machine's own first update can take minutes.
        lock_timeout: 600
      register: __firewall_deb
  rescue:
    # A repository that is down, or anybody's source that is wrong, fails the update alone.
    - name: Install | Install nftables without updating the APT cache
      ansible.builtin.apt:
        name: nftables
        install_recommends: false
        lock_timeout: 600
      register: __firewall_deb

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
