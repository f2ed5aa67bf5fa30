---
- name: Rpm | Add the package repository
  ansible.builtin.yum_repository:
    # As Docker's own file has it: by a second one of another name, an update of the system would not pass over it.
    name: docker-ce-stable
    file: docker-ce
    description: Docker CE Stable
    # Not $releasever, which is 9.4 where a subscription is pinned to that release.
    baseurl: "{{ __containerd_url }}/{{ __containerd_node.system.version_id.split('.')[0] }}/$basearch/stable"
    gpgkey: "{{ __containerd_key_url }}"
    gpgcheck: true
    proxy: "{{ containerd_repository_direct | ternary('', omit) }}"
    # An update of the system passes over it.
    exclude: "{{ __containerd_offered }}"
  register: __containerd_repository
  when: containerd_source == 'repository'

- name: Rpm | Wait for other package managers
  quorum.kubeadm.package_manager:
    wait: true
  when: not __containerd_stays
  register: __containerd_waited

- name: Rpm | Install containerd
  ansible.builtin.dnf:
    name: "{{ __containerd_offered }}{{ (containerd_version | length > 0) | ternary('-' ~ containerd_version, '') }}"
    disable_excludes: all
    allow_downgrade: true
    update_cache: true
    download_only: "{{ __containerd_downloads }}"
    lock_timeout: 600
  register: __containerd_installed
  when:
    # What is installed needs no network, which dnf asks in any case.
    - not __containerd_stays
    - containerd_version is truthy or __containerd_bundled.remaining | default(true) is truthy
    # In check mode the package manager does not know a new repository yet.
    - not (ansible_check_mode and __containerd_repository is changed)
