---
# A cloud's load balancer, which may be unable to bring a backend's packets back to it. The first control plane is its own endpoint, one that joins
# has the first one's until it serves itself (see site.yml), and workers have the load balancer.
- name: Name the endpoint
  ansible.builtin.import_tasks: name.yml
