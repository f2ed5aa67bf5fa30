---
- name: Use the port, and remove it
  hosts: proxy
  gather_facts: false
  tasks:
    - name: Wait for the node's greeting
      ansible.builtin.wait_for:
        host: 198.18.66.11
        port: 2222
        search_regex: OpenSSH
        timeout: 20

    - name: Remove the forwarder
      ansible.builtin.include_role:
        name: quorum.kubeadm.port_forwarder

    - name: Wait until the port is closed
      ansible.builtin.wait_for:
        host: 198.18.66.11
        port: 2222
        state: stopped
        timeout: 20
