---
# All programs, or kubeadm alone (__kubernetes_programs).
- name: Install {{ __kubernetes_programs | join(', ') }}
  ansible.builtin.include_tasks:
    file: >-
      {{ 'existing' if kubernetes_existing else
         (kubernetes_source == 'bundle') | ternary('bundle', (__kubernetes_node.system.packages == 'deb') | ternary('deb', 'rpm')) }}.yml
