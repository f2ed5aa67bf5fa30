---
- name: A peer reaches what it may
  ansible.builtin.import_playbook: reach.yml
  vars:
    who: peers
    closed:
      nftables: {address: 198.18.83.11, ports: []}
      closed: {address: 198.18.83.12, ports: [9100]}
      firewalld: {address: 198.18.83.13, ports: [9100]}
      ufw: {address: 198.18.83.14, ports: [9100]}

- name: A stranger reaches what is open to everybody
  ansible.builtin.import_playbook: reach.yml
  vars: &stranger
    who: strangers
    closed:
      nftables: {address: 198.18.83.11, ports: [2380]}
      closed: {address: 198.18.83.12, ports: [2380, 9100]}
      firewalld: {address: 198.18.83.13, ports: [2380, 9100]}
      ufw: {address: 198.18.83.14, ports: [2380, 9100]}

- name: Let the distribution empty the whole ruleset
  hosts: quorum-firewall-nftables:quorum-firewall-closed
  gather_facts: false
  tasks:
    - name: Start nftables.service anew
      ansible.builtin.systemd_service:
        name: nftables.service
        state: restarted

    - name: Reload it
      ansible.builtin.systemd_service:
        name: nftables.service
        state: reloaded

    - name: Stop it, which flushes the ruleset and loads nothing
      ansible.builtin.systemd_service:
        name: nftables.service
        state: stopped

    - name: Wait for the table
      ansible.builtin.command: nft list table inet quorum_kubeadm
      register: listed
      until: listed.rc == 0
      retries: 5
      delay: 1
      changed_when: false

- name: The rules are back
  ansible.builtin.import_playbook: reach.yml
  vars: *stranger

- name: Open nothing any more
  hosts: guarded
  gather_facts: false
  tasks:
    - name: Remove the rules
      ansible.builtin.include_role:
        name: quorum.kubeadm.firewall
      vars:
        firewall_kind: none

    - name: See what is left
      quorum.kubeadm.node_info:
      register: found

    - name: Require that nothing is
      ansible.builtin.assert:
        that: found.node.firewall == []

- name: What others have closed and opened is as it was
  ansible.builtin.import_playbook: reach.yml
  vars:
    who: peers
    closed:
      nftables: {address: 198.18.83.11, ports: []}
      closed: {address: 198.18.83.12, ports: []}
      firewalld: {address: 198.18.83.13, ports: [2380, 16443, 9100]}
      ufw: {address: 198.18.83.14, ports: [2380, 16443, 9100]}
