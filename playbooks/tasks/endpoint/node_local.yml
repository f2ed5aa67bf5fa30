---
# HAProxy on every node, for that node alone: no virtual IP, no load balancer, and the endpoint's name means the node itself.
- name: Name the endpoint
  ansible.builtin.import_tasks: name.yml

- name: Bring up HAProxy
  ansible.builtin.import_tasks: proxies.yml
