---
- name: Keep the lab's IPv6 packets inside the lab
  ansible.builtin.iptables:
    ip_version: ipv6
    chain: "{{ item.chain }}"
    action: insert
    in_interface: "{{ item.from | default(omit) }}"
    out_interface: "!qk+"
    destination: "{{ item.to | default(omit) }}"
    jump: DROP
    comment: quorum-lab
    wait: "10"
  loop:
    - {chain: FORWARD, from: qk+}
    - {chain: OUTPUT, to: "fd00:198:18::/48"}
  become: true

- name: Let the nodes reach each other where Docker drops forwarded IPv6 packets
  ansible.builtin.iptables:
    ip_version: ipv6
    chain: FORWARD
    action: insert
    in_interface: "{{ lab_network.bridge }}"
    out_interface: "{{ lab_network.bridge }}"
    jump: ACCEPT
    comment: quorum-lab
    wait: "10"
  become: true

- name: Give the bridge the gateway's address
  # No module sets an address without a network manager.
  ansible.builtin.command:
    argv: [ip, address, replace, "{{ 'fd00:{}:{}:{}::1/64'.format(*lab_network.subnet.split('.')) }}", dev, "{{ lab_network.bridge }}", nodad]
  changed_when: false
  become: true
