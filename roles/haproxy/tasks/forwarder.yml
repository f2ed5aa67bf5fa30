---
- name: Forwarder | Remove the forwarder
  quorum.kubeadm.old_proxy:
    name: quorum-forwarder
  when: haproxy_forwarded_ports | length == 0

- name: Forwarder | Configure the forwarder
  quorum.kubeadm.config_files:
    files: "{{ __haproxy_forwarder_files }}"
    reload_units: [quorum-forwarder-rules.service, quorum-forwarder.service]
  register: __haproxy_forwarder
  when: haproxy_forwarded_ports | length > 0

- name: Forwarder | Start what does not run
  vars:
    __haproxy_stopped: "{{ __haproxy_forwarder.idle_units | default([]) + __haproxy_forwarder.missing_units | default([]) }}"
  when: __haproxy_stopped | length > 0
  block:
    - name: Forwarder | Install nftables
      quorum.kubeadm.host_packages:
        packages: [nftables]
        system: "{{ haproxy_node.system | default({}) }}"
        bundle: "{{ haproxy_bundle_path }}"

    - name: Forwarder | Start the forwarder
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: started
        enabled: true
        daemon_reload: true
      loop: "{{ __haproxy_stopped }}"
      # In check mode a new host has no such service yet.
      when: not (ansible_check_mode and __haproxy_forwarder is changed)
