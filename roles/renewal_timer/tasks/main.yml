---
- name: Install the renewal timer
  ansible.builtin.include_tasks: present.yml
  when: renewal_timer_schedule | length > 0

- name: Remove the renewal timer
  ansible.builtin.include_tasks: absent.yml
  when: renewal_timer_schedule | length == 0
