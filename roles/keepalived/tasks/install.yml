---
- name: Install | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __keepalived_found
  when: keepalived_node | length == 0

- name: Install | Install keepalived with APT
  when: __keepalived_packages == 'deb'
  block:
    - name: Install | Install keepalived
      # Ansible gives up all other hosts of a play for which any error is fatal, also where the failure is rescued.
      any_errors_fatal: false
      ansible.builtin.apt:
        name: keepalived
        update_cache: true
        cache_valid_time: 86400
        install_recommends: false
        # A new machine's own first update can take minutes.
        lock_timeout: 600
  rescue:
    # A repository that is down, or anybody's source that is wrong, fails the update alone.
    - name: Install | Install keepalived without updating the APT cache
      ansible.builtin.apt:
        name: keepalived
        install_recommends: false
        lock_timeout: 600

- name: Install | Install keepalived with DNF
  ansible.builtin.dnf:
    name: keepalived
    lock_timeout: 600
  when: __keepalived_packages != 'deb'
