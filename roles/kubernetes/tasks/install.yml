---
# All programs, or kubeadm alone (__kubernetes_programs).
- name: Install {{ __kubernetes_programs | join(', ') }}
  ansible.builtin.include_tasks:
    file: >-
      {{ 'existing' if kubernetes_existing else
         (kubernetes_source == 'bundle') | ternary('bundle', (__kubernetes_node.system.packages == 'deb') | ternary('deb', 'rpm')) }}.yml

- name: Start the kubelet of a cluster member
  ansible.builtin.systemd_service:
    name: kubelet.service
    state: started
  # A bundle's module has started it already.
  when: __kubernetes_configured.idle_units | default([]) | length > 0
  register: __kubernetes_started
