---
# Somebody else's name and balancer. What another type of endpoint may have left in /etc/hosts goes; DNS decides.
- name: Leave the endpoint's name to DNS
  ansible.builtin.import_tasks: name.yml
