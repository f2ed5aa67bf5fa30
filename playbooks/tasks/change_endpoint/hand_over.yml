---
# On the holder of the old virtual IP. If the address stays the same, another proxy has announced it by now, so it is never without a holder.
- name: Stop the old daemons
  ansible.builtin.import_tasks: standbys.yml

- name: Set up the new ones
  ansible.builtin.import_tasks: serve.yml
