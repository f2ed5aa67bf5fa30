---
# Programs that someone else has installed, with a unit of their own.
- name: Existing | Keep copies of the programs that are replaced
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ __kubernetes_kept }}/"
    remote_src: true
    # A repeated run may find the new program already.
    force: false
    mode: "0755"
    directory_mode: "0755"
  loop: "{{ __kubernetes_replaced }}"
  when: not ansible_check_mode
  register: __kubernetes_copied

- name: Existing | Replace the programs where they are
  quorum.kubeadm.bundle_files:
    path: "{{ kubernetes_bundle_path }}"
    files: >-
      {{ dict(__kubernetes_replaced | map('basename') | map('regex_replace', '^', 'bin/') | zip(__kubernetes_replaced | map('regex_replace', '[^/]+$', '')))
         | dict2items(key_name='src', value_name='dest') }}
    texts: "{{ __kubernetes_texts }}"
    run_units: "{{ __kubernetes_run_units }}"
    boot_units: "{{ __kubernetes_boot_units }}"
  when: __kubernetes_replaces
  register: __kubernetes_installed

- name: Existing | List the copies of earlier programs
  ansible.builtin.find:
    paths: "{{ __kubernetes_kept | dirname }}"
    file_type: directory
    patterns: '\d+\.\d+\.\d+$'
    use_regex: true
  when: __kubernetes_replaced | length > 0 and not ansible_check_mode
  register: __kubernetes_copies

# The first copy has the programs that the owner installed.
- name: Existing | Delete all copies but the first and the last two
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ (__kubernetes_copies.files | default([]) | sort(attribute='mtime') | map(attribute='path') | reject('eq', __kubernetes_kept) | list)[1:-1] }}"
  register: __kubernetes_pruned

- name: Existing | Configure graceful API server shutdown
  quorum.kubeadm.config_files:
    files: "{{ __kubernetes_texts }}"
    # systemd reads ExecStopPost when the kubelet stops, so it needs no restart.
    boot_units: "{{ __kubernetes_boot_units }}"
  when: not __kubernetes_replaces
  register: __kubernetes_configured
