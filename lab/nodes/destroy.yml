---
# Take the nodes and the network of a lab away, with their volumes.

- name: Find the nodes
  community.docker.docker_host_info:
    containers: true
    containers_all: true
    containers_filters:
      label: quorum.lab={{ lab_network.name }}
  register: lab_found

- name: Remove the nodes
  community.docker.docker_container:
    name: "{{ item.Id }}"
    state: absent
    force_kill: true
    keep_volumes: false
  loop: "{{ lab_found.containers }}"
  loop_control:
    label: "{{ item.Names | first }}"

- name: Remove the network
  community.docker.docker_network:
    name: "{{ lab_network.name }}"
    state: absent
    force: true

- name: Put the host's kernel settings back
  ansible.builtin.script: kernel_settings restore
  register: lab_settings
  changed_when: lab_settings.stdout != ''
  become: true
