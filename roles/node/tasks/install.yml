---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __node_found
  when: node_facts | length == 0

- name: Install | Install the packages with APT
  when: (node_facts | default(__node_found.node, true)).system.packages == 'deb'
  block:
    - name: Install | Install the packages
      # Ansible gives up all other hosts of a play for which any error is fatal, also where the failure is rescued.
      any_errors_fatal: false
      ansible.builtin.apt:
        name: "{{ node_packages }}"
        update_cache: true
        cache_valid_time: 86400
        install_recommends: false
        # A new machine's own first update can take minutes.
        lock_timeout: 600
  rescue:
    # A repository that is down, or anybody's source that is wrong, fails the update alone.
    - name: Install | Install the packages without updating the APT cache
      ansible.builtin.apt:
        name: "{{ node_packages }}"
        install_recommends: false
        lock_timeout: 600

- name: Install | Install the packages with DNF
  ansible.builtin.dnf:
    name: "{{ node_packages }}"
    lock_timeout: 600
  when: (node_facts | default(__node_found.node, true)).system.packages != 'deb'
