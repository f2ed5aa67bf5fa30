---
- name: Rpm | Add the package repository
  ansible.builtin.yum_repository:
    # As Docker's own file has it: by a second one of another name, an update of the system would not pass over it.
    name: docker-ce-stable
    file: docker-ce
    description: Docker CE Stable
    # Not $releasever, which is 9.4 where a subscription is pinned to that release.
    baseurl: "{{ __containerd_access.url }}/{{ __containerd_node.system.version_id.split('.')[0] }}/$basearch/stable"
    # DNF writes URLs into logs that everybody can read.
    username: "{{ __containerd_access.username or omit }}"
    password: "{{ __containerd_access.password or omit }}"
    mode: "{{ '0600' if __containerd_access.username else omit }}"
    gpgkey: "{{ (__containerd_key_url | quorum.kubeadm._split_login).url }}"
    gpgcheck: true
    proxy: "{{ containerd_repository_direct | ternary('', omit) }}"
    # An update of the system passes over it.
    exclude: "{{ __containerd_offered }}"
  # The file that is replaced may have a login too.
  no_log: true
  register: __containerd_repository
  when: containerd_source == 'repository'

- name: Rpm | Wait for other package managers
  quorum.kubeadm._package_manager:
    wait: true
    installs_from: "{{ 'containerd' if containerd_source == 'repository' else omit }}"
    key_urls: {containerd: "{{ __containerd_key_url if containerd_source == 'repository' else '' }}"}
  when: not __containerd_stays
  register: __containerd_waited

- name: Rpm | List the versions of containerd
  ansible.builtin.dnf:
    list: "{{ __containerd_offered }}"
    disable_excludes: all
    update_cache: true
  register: __containerd_listed
  when:
    - __containerd_preferred | length > 0
    - not (ansible_check_mode and __containerd_repository is changed)

- name: Rpm | Say that the preferred version is not offered
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }} gets the newest containerd, because its repository does not have {{ __containerd_preferred }}."
  when: __containerd_listed.results is defined and not __containerd_is_listed

- name: Rpm | Wait for package managers that have started meanwhile
  quorum.kubeadm._package_manager:
    wait: true
  when: __containerd_listed.results is defined
  register: __containerd_waited_again

- name: Rpm | Install containerd
  ansible.builtin.dnf:
    name: "{{ __containerd_offered }}{{ (__containerd_rpm_version | length > 0) | ternary('-' ~ __containerd_rpm_version, '') }}"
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
