---
# Before containerd itself: a package starts its service at once, and a run that ends in between leaves none that has another configuration.
- name: Packages | Configure containerd
  ansible.builtin.include_tasks: configure.yml
  when: not __containerd_outgrows_configuration

- name: Packages | Install the distribution's containerd from the bundle
  quorum.kubeadm._host_packages:
    repositories: false
    bundle: "{{ containerd_bundle_path }}"
    packages: [containerd]
    system: "{{ __containerd_node.system }}"
  when: containerd_source == 'distribution' and __containerd_present is falsy and containerd_bundle_path | default('') is truthy
  register: __containerd_bundled

- name: Packages | Install containerd with the system's package manager
  ansible.builtin.include_tasks:
    file: "{{ (__containerd_node.system.packages == 'deb') | ternary('deb', 'rpm') }}.yml"
  when: not __containerd_keeps

# For a user's own play that ignores unreachable hosts.
- name: Packages | Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', '__containerd_bundled', '__containerd_installed')
    fail_msg: "The connection to {{ inventory_hostname }} was lost while containerd was installed; run again."
    quiet: true

- name: Packages | Configure the new version of containerd
  ansible.builtin.include_tasks: configure.yml
  when: __containerd_outgrows_configuration

- name: Packages | Start containerd
  ansible.builtin.systemd_service:
    name: containerd.service
    # Not every package restarts what it has replaced.
    state: "{{ (__containerd_installed is changed) | ternary('restarted', 'started') }}"
    enabled: true
  when:
    - "'containerd.service' in containerd_configured.missing_units + containerd_configured.idle_units or __containerd_installed is changed"
    # In check mode a new node has no such service yet.
    - not (ansible_check_mode and (containerd_configured is changed or __containerd_installed is changed))
  register: __containerd_started
