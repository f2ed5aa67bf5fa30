---
- name: Deb | Add the package repository
  quorum.kubeadm.apt_source:
    name: kubernetes
    uri: "{{ __kubernetes_url }}/deb/"
    suite: /
    key_url: "{{ kubernetes_repository_key_url | default(__kubernetes_url ~ '/deb/Release.key', true) }}"
    # What is installed needs no network.
    packages: "{{ __kubernetes_outdated | ternary(__kubernetes_packages, []) }}"
  register: __kubernetes_repository

- name: Deb | Install and hold the Kubernetes packages
  when:
    # What came from a bundle is no package: apt would want its repository for it, and has nothing to hold.
    - __kubernetes_outdated or __kubernetes_node.kubeadm.package is not none
    # In check mode the package manager does not learn what a new repository has.
    - __kubernetes_repository.known or not ansible_check_mode
  block:
    - name: Deb | Install the packages with APT
      block:
        - name: Deb | Install the packages
          # Ansible gives up all other hosts of a play for which any error is fatal, also where the failure is rescued.
          any_errors_fatal: false
          ansible.builtin.apt:
            name: "{{ __kubernetes_packages }}"
            install_recommends: false
            allow_change_held_packages: true
            allow_downgrade: true
            update_cache: "{{ __kubernetes_repository.fetches }}"
            # A new machine's own first update can take minutes.
            lock_timeout: 600
          register: __kubernetes_installed
      rescue:
        # A repository that is down, or anybody's source that is wrong, fails the update alone.
        - name: Deb | Install the packages without updating the APT cache
          ansible.builtin.apt:
            name: "{{ __kubernetes_packages }}"
            install_recommends: false
            allow_change_held_packages: true
            allow_downgrade: true
            lock_timeout: 600
          register: __kubernetes_installed

    - name: Deb | Hold the packages
      ansible.builtin.dpkg_selections:
        name: "{{ item }}"
        selection: hold
      # What check mode has not installed cannot be held.
      when: not (ansible_check_mode and __kubernetes_installed is changed)
      loop: "{{ __kubernetes_programs }}"
      register: __kubernetes_held

- name: Deb | Configure the kubelet service and graceful API server shutdown
  quorum.kubeadm.config_files:
    files: "{{ __kubernetes_texts }}"
    # A kubelet that runs gets the new program. Where none does, kubeadm starts it when it has configured it; before that it could only fail.
    restart_units: "{{ __kubernetes_run_units }}"
    boot_units: "{{ __kubernetes_boot_units }}"
  register: __kubernetes_configured
