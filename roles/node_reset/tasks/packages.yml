---
- name: Packages | Gather facts about the host
  quorum.kubeadm.node_info:
  register: __node_reset_found

- name: Packages | Stop containerd
  ansible.builtin.systemd_service:
    name: containerd.service
    state: stopped
    enabled: false
  when: __node_reset_found.node.containerd.version is not none
  register: __node_reset_stopped

- name: Packages | Remove deb packages
  quorum.kubeadm._apt_packages:
    packages: "{{ __node_reset_packages + node_reset_done.proxies }}"
    state: absent
  when: __node_reset_found.node.system.packages == 'deb'
  register: __node_reset_deb

- name: Packages | Wait for other package managers
  quorum.kubeadm._package_manager:
    wait: true
  when: __node_reset_found.node.system.packages == 'rpm'
  register: __node_reset_waited

- name: Packages | Remove rpm packages
  ansible.builtin.dnf:
    name: "{{ __node_reset_packages + node_reset_done.proxies }}"
    state: absent
    lock_timeout: 600
  when: __node_reset_found.node.system.packages == 'rpm'
  register: __node_reset_rpm

# Not from `node_reset_done`: a playbook that includes this file alone sets only its `proxies`.
- name: Packages | List files that belong to no package
  quorum.kubeadm.node_reset:
    state: stopped
  check_mode: true
  changed_when: false
  register: __node_reset_listed

- name: Packages | Remove files that belong to no package
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: >-
    {{ __node_reset_listed.software_files | reject('in', ['/etc/crictl.yaml'] if __node_reset_found.node.containerd.foreign_crictl_config else []) | list }}
  register: __node_reset_removed
