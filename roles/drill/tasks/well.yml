---
- name: Health | Wait until the nodes and etcd are healthy
  quorum.kubeadm._drill_info:
    drill_health:
      nodes: "{{ drill_nodes.values() | map(attribute='name') }}"
      voters: "{{ __drill_control_planes | length }}"
      timeout: "{{ drill_recovery }}"
  delegate_to: "{{ __drill_control_planes | first }}"
  become: true
  register: __drill_health

- name: Health | Wait until every proxy reports all API servers as up
  quorum.kubeadm.proxy_info:
    address: "{{ drill_endpoint_address }}"
    state_file: "{{ drill_state_file }}"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() }}"
  register: __drill_looked
  until:
    - __drill_looked.proxy.haproxy.active and __drill_looked.proxy.keepalived.active
    - (__drill_looked.proxy.worth or 0) >= 0
    - drill_foreign_proxies or __drill_looked.proxy.haproxy.backends | selectattr('up') | length == __drill_control_planes | length
  retries: "{{ drill_recovery }}"
  delay: 1

# Someone else's HAProxy need not have a socket to ask. With its defaults, it takes a server back after two checks, two seconds apart.
- name: Health | Give HAProxy time to check the API servers
  ansible.builtin.wait_for:
    timeout: 10
  delegate_to: localhost
  vars:
    # Connection variables may use it, and the implicit localhost has none.
    inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
  become: false
  when: drill_foreign_proxies

- name: Health | Wait for the backends of forwarded ports
  ansible.builtin.include_tasks: backends.yml
  when: drill_forwarded_ports | length > 0
