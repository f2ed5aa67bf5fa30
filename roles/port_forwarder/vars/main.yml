---
__port_forwarder_programs: /usr/local/libexec/quorum-kubeadm
__port_forwarder_directory: /run/quorum-forwarder
__port_forwarder_file: /etc/haproxy/forwarder.cfg
__port_forwarder_rules: /etc/haproxy/forwarder.nft
# MiB, including the buffers of its sockets.
__port_forwarder_memory: "{{ 256 + port_forwarder_max_connections | int // 16 }}"
# Their first lines name the role haproxy. Other bytes would reload the forwarders of every cluster.
# By the first one a host tells that it has a forwarder, or a part of one.
__port_forwarder_files:
  - path: /etc/systemd/system/quorum-forwarder.service
    content: "{{ lookup('quorum.kubeadm._role_template', 'forwarder.service.j2') }}"
  - path: "{{ __port_forwarder_file }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'forwarder.cfg.j2') }}"
    validate: [haproxy, -c, -f, "%s"]
  - path: "{{ __port_forwarder_programs }}/forwarder-state"
    content: "#!/usr/bin/python3\n{{ lookup('ansible.builtin.file', 'forwarder_state.py', rstrip=false) }}"
    mode: "0755"
  - path: "{{ __port_forwarder_rules }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'forwarder.nft.j2') }}"
  - path: /etc/systemd/system/quorum-forwarder-rules.service
    content: "{{ lookup('quorum.kubeadm._role_template', 'forwarder-rules.service.j2') }}"
  - path: "{{ __port_forwarder_programs }}/forwarder-leaves"
    # With that first line, linters would take the template for a script.
    content: "#!/bin/sh\n{{ lookup('quorum.kubeadm._role_template', 'forwarder-leaves.j2') }}"
    mode: "0755"
  # Its name sorts before that of the drop-in which hands the address over.
  - path: /etc/systemd/system/haproxy.service.d/quorum-forwarder.conf
    content: |
      # Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
      [Service]
      ExecStop=-{{ __port_forwarder_programs }}/forwarder-leaves
