---
# Whether the hosts reach each other's ports, and the proxies each other by VRRP.
- name: Test the network between the hosts
  # A check opens no firewall.
  when: plan.inputs.port_test != 'skip' and (plan.inputs.firewall == 'none' or not ansible_check_mode)
  block:
    - name: Test the ports that joining nodes need
      quorum.kubeadm.closed_ports:
        places: "{{ plan.places[inventory_hostname] }}"
        on_failure: report
      when: "'ports' in ways"
      register: tested_ports

    - name: Answer the VRRP probes of the other proxies
      quorum.kubeadm._network_probe:
        vrrp_probe:
          state: echo
          address: "{{ plan.vrrp_tests[inventory_hostname].address }}"
          peers: "{{ plan.vrrp_tests[inventory_hostname].peers }}"
      when: inventory_hostname in plan.vrrp_tests

    - name: Send VRRP probes to the other proxies
      quorum.kubeadm._network_probe:
        vrrp_probe:
          state: probe
          address: "{{ plan.vrrp_tests[inventory_hostname].address }}"
          peers: "{{ plan.vrrp_tests[inventory_hostname].peers }}"
      when: inventory_hostname in plan.vrrp_tests
      register: tested_vrrp

    - name: Report blocked traffic
      quorum.kubeadm._plan:
        step: network
        variables: [tested_ports, tested_vrrp]
        on_failure: "{{ plan.inputs.port_test }}"
      run_once: true
