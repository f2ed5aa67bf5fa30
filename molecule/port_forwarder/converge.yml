---
- name: Forward a port to the node's SSH server
  hosts: proxy
  gather_facts: false
  roles:
    - role: quorum.kubeadm.port_forwarder
      vars:
        port_forwarder_addresses: [198.18.66.11]
        port_forwarder_max_connections: 400
        port_forwarder_ports:
          - {port: 2222, target_port: 22, backends: [{name: node, address: 198.18.66.12}]}
