---
# HAProxy on every node, for that node alone: no virtual IP, no load balancer, and the endpoint's name means the node itself.
- name: Set the endpoint's name in /etc/hosts
  ansible.builtin.import_tasks: name.yml

- name: Set up HAProxy
  ansible.builtin.import_tasks: proxies.yml
