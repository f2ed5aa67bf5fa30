---
- name: Gather facts about the host
  quorum.kubeadm.node_info:
  become: true
  register: __reboot_system
  when: reboot_updates

- name: Install updates with APT
  ansible.builtin.apt:
    upgrade: safe
    update_cache: true
    lock_timeout: "{{ reboot_timeout }}"
  become: true
  when: reboot_updates and __reboot_system.node.system.packages == 'deb'
  register: __reboot_deb

- name: Install updates with DNF
  ansible.builtin.dnf:
    name: "*"
    state: latest  # noqa: package-latest
    lock_timeout: "{{ reboot_timeout }}"
  become: true
  when: reboot_updates and __reboot_system.node.system.packages == 'rpm'
  register: __reboot_rpm

# After the updates, which may be the reason.
- name: Check whether a reboot is required
  quorum.kubeadm.node_info:
    reboot_hint: true
  become: true
  register: __reboot_asked
  when: not reboot_always

- name: Reboot the host
  quorum.kubeadm.machine_reboot:
    command: "{{ reboot_command | map('replace', '{host}', inventory_hostname) }}"
    boot_time_command: "{{ reboot_boot_id_command }}"
    reboot_timeout: "{{ reboot_timeout }}"
  become: true
  register: __reboot_done
  when:
    # In a play that ignores unreachable hosts, the package manager could still be running.
    - not query('quorum.kubeadm.lost_connections', '__reboot_(?!done)')
    - reboot_always or __reboot_asked.node.reboot_required

- name: Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm.lost_connections', '__reboot_')
    fail_msg: >-
      A connection was lost while the host was updated and rebooted:
      {{ query('quorum.kubeadm.lost_connections', '__reboot_') | join('; ') }}
    quiet: true
