---
# Fails, where every other task would only be unreachable, which no rescue sees.
- name: Leave | Wait until the host is reachable
  ansible.builtin.wait_for_connection:
    timeout: "{{ node_maintenance_timeout }}"

- name: Leave | Ask the node again
  ansible.builtin.import_tasks: leave_ready.yml
