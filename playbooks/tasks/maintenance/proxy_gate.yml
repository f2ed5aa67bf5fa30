---
- name: Read the state of the other proxies
  quorum.kubeadm.proxy_info:
  delegate_to: "{{ item }}"
  loop: "{{ visit.standbys }}"
  register: __visit_standbys

- name: Check that another proxy can serve the virtual IP
  ansible.builtin.assert:
    that: >-
      __visit_standbys.results | map(attribute='proxy') | selectattr('keepalived.active') | selectattr('haproxy.active')
      | selectattr('worth', 'in', [0, 1]) | list | length > 0
    fail_msg: "HAProxy or keepalived does not serve on {{ visit.standbys | join(', ') }}; run `ansible-playbook quorum.kubeadm.repair` to see why"
    quiet: true
