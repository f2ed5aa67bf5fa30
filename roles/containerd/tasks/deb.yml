---
- name: Deb | Add the package repository
  quorum.kubeadm.apt_source:
    name: containerd
    uri: "{{ __containerd_url }}"
    suite: "{{ __containerd_node.system.codename }}"
    components: [stable]
    key_url: "{{ __containerd_key_url }}"
    # What is installed needs no network.
    packages: "{{ [] if __containerd_stays else [__containerd_package ~ (containerd_version and '=' ~ containerd_version ~ '*')] }}"
  register: __containerd_repository
  when: containerd_source == 'repository'

- name: Deb | Install and hold containerd
  when:
    # In check mode the package manager does not learn what a new repository has.
    - __containerd_repository.known | default(true) or not ansible_check_mode
    # What somebody has installed without a package is nothing to hold.
    - __containerd_package is truthy
  block:
    - name: Deb | Install containerd with APT
      when: not __containerd_stays
      block:
        - name: Deb | Install containerd
          # Ansible gives up all other hosts of a play for which any error is fatal, also where the failure is rescued.
          any_errors_fatal: false
          ansible.builtin.apt:
            name: "{{ __containerd_deb }}"
            install_recommends: false
            allow_change_held_packages: true
            allow_downgrade: true
            update_cache: "{{ __containerd_repository.fetches | default(true) }}"
            # A new machine's own first update can take minutes.
            lock_timeout: 600
          register: __containerd_installed
      rescue:
        # A repository that is down, or anybody's source that is wrong, fails the update alone.
        - name: Deb | Install containerd without updating the APT cache
          ansible.builtin.apt:
            name: "{{ __containerd_deb }}"
            install_recommends: false
            allow_change_held_packages: true
            allow_downgrade: true
            lock_timeout: 600
          register: __containerd_installed

    - name: Deb | Hold containerd
      ansible.builtin.dpkg_selections:
        name: "{{ __containerd_package }}"
        selection: hold
      # What check mode has not installed cannot be held.
      when: not (ansible_check_mode and __containerd_installed is changed)
      register: __containerd_held
