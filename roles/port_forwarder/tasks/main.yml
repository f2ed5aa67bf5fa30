---
- name: Remove the forwarder
  quorum.kubeadm._endpoint_change:
    old_proxy:
      name: quorum-forwarder
  when: port_forwarder_ports | length == 0

- name: Configure the forwarder
  quorum.kubeadm.config_files:
    files: "{{ __port_forwarder_files }}"
    reload_units: [quorum-forwarder-rules.service, quorum-forwarder.service]
  register: __port_forwarder_configured
  when: port_forwarder_ports | length > 0

- name: Start what does not run
  vars:
    __port_forwarder_stopped: "{{ __port_forwarder_configured.idle_units | default([]) + __port_forwarder_configured.missing_units | default([]) }}"
  when: __port_forwarder_stopped | length > 0
  block:
    - name: Install nftables
      quorum.kubeadm._host_packages:
        packages: [nftables]
        system: "{{ port_forwarder_node.system | default({}) }}"
        bundle: "{{ port_forwarder_bundle_path }}"

    - name: Start the forwarder
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: started
        enabled: true
        daemon_reload: true
      loop: "{{ __port_forwarder_stopped }}"
      # In check mode a new host has no such service yet.
      when: not (ansible_check_mode and __port_forwarder_configured is changed)
