---
- name: Install the uploader
  ansible.builtin.include_tasks: present.yml
  when: snapshot_uploads_destination | length > 0

- name: Remove the uploader
  ansible.builtin.include_tasks: absent.yml
  when: snapshot_uploads_destination | length == 0
