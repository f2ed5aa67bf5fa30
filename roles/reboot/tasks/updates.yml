---
# Installs the updates of the system, or only downloads them (__reboot_downloads).
- name: Updates | Gather facts about the host
  quorum.kubeadm.node_info:
  become: true
  register: __reboot_system
  when: reboot_facts | length == 0

- name: Updates | Update with APT
  quorum.kubeadm._apt_packages:
    state: updated
    download_only: "{{ __reboot_downloads }}"
    fetch_lists: "{{ __reboot_downloads or not reboot_updates_downloaded }}"
    patience: "{{ reboot_timeout }}"
  become: true
  when: __reboot_packages == 'deb'
  register: __reboot_deb

- name: Updates | Wait for other package managers
  quorum.kubeadm._package_manager:
    wait: true
    patience: "{{ reboot_timeout }}"
  become: true
  when: __reboot_packages == 'rpm'
  register: __reboot_waited

- name: Updates | Update with DNF
  ansible.builtin.dnf:
    name: "*"
    state: latest  # noqa: package-latest
    download_only: "{{ __reboot_downloads }}"
    update_cache: "{{ __reboot_downloads }}"
    lock_timeout: "{{ reboot_timeout }}"
  become: true
  when: __reboot_packages == 'rpm'
  register: __reboot_rpm
