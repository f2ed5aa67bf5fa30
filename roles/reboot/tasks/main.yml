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

# Where a play ignores hosts that do not answer, the machine would be rebooted while its package manager is at work.
- name: Require that the updates have come to their end
  ansible.builtin.assert:
    that:
      - __reboot_deb is not unreachable
      - __reboot_rpm is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its updates were installed, so it is not rebooted; run again."
    quiet: true

# After the updates, which may be the reason.
- name: Check whether a reboot is required
  quorum.kubeadm.node_info:
    reboot_hint: true
  become: true
  register: __reboot_asked
  when: not reboot_always

- name: Reboot the host if required
  when: reboot_always or __reboot_asked.node.reboot_required
  block:
    - name: Reboot the host
      quorum.kubeadm.machine_reboot:
        command: "{{ reboot_command | map('replace', '{host}', inventory_hostname) }}"
        boot_time_command: "{{ reboot_boot_id_command }}"
        reboot_timeout: "{{ reboot_timeout }}"
      become: true
      register: __reboot_done

    # Where a play ignores hosts that do not answer, nothing else would say so.
    - name: Require that it was rebooted
      ansible.builtin.assert:
        that: __reboot_done is not unreachable
        fail_msg: "The machine could not be told to reboot: {{ __reboot_done.msg | default('') }}"
        quiet: true
