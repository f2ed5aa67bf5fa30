---
- name: Health | Run the role health_reporter
  ansible.builtin.include_role:
    name: quorum.kubeadm.health_reporter
    rolespec_validate: false
  vars:
    health_reporter_address: "{{ __haproxy_health_address }}"
    health_reporter_port: "{{ __haproxy_health_port }}"
    health_reporter_api_port: "{{ (haproxy_backends | selectattr('address', 'eq', __haproxy_health_address) | first | default({})).port | default(6443) }}"
    health_reporter_ca_certificate: "{{ haproxy_ca_certificate }}"
    health_reporter_check_interval: "{{ haproxy_check_interval }}"
    health_reporter_check_timeout: "{{ haproxy_check_timeout }}"
    health_reporter_check_certificate: "{{ haproxy_check_certificate }}"
