---
# For one host to include: brings the backends up to date on `forwarder_hosts`, by default all proxies, also outside --limit.
- name: Update the backends of the forwarded ports
  ansible.builtin.include_tasks:
    file: forwarder.yml
    apply:
      delegate_to: "{{ forwarder_host }}"
  loop: "{{ forwarder_hosts | default(plan.proxies) | list }}"
  loop_control:
    loop_var: forwarder_host
  when: hostvars[forwarder_host].found.node.forwarder is defined
