---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __node_found
  when: node_facts | length == 0

- name: Install | Install the packages with APT
  quorum.kubeadm.apt_packages:
    packages: "{{ node_packages }}"
  when: (node_facts | default(__node_found.node, true)).system.packages == 'deb'

- name: Install | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: (node_facts | default(__node_found.node, true)).system.packages != 'deb'

- name: Install | Install the packages with DNF
  ansible.builtin.dnf:
    name: "{{ node_packages }}"
    lock_timeout: 600
  when: (node_facts | default(__node_found.node, true)).system.packages != 'deb'
