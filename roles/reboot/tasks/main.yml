---
- name: Install the updates
  ansible.builtin.import_tasks: updates.yml
  vars:
    __reboot_downloads: false
  when: reboot_updates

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
    - not query('quorum.kubeadm._lost_connections', '__reboot_(?!done)')
    - reboot_always or __reboot_asked.node.reboot_required

- name: Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', '__reboot_')
    fail_msg: >-
      A connection was lost while the host was updated and rebooted:
      {{ query('quorum.kubeadm._lost_connections', '__reboot_') | join('; ') }}
    quiet: true
