---
- name: Provide the images that are on trial
  ansible.builtin.import_tasks: images.yml

- name: Start the components that are on trial
  ansible.builtin.import_tasks: work.yml
