---
# For one host to include: brings the backends up to date on `forwarder_hosts`, also outside --limit.
- name: Update the backends of the forwarded ports
  ansible.builtin.include_tasks:
    file: forwarder.yml
    apply:
      delegate_to: "{{ forwarder_host }}"
  loop: "{{ forwarder_hosts }}"
  loop_control:
    loop_var: forwarder_host
