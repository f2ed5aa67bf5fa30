---
- name: Absent | Check whether the approver is installed
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __kubelet_certificates_unit }}"
  register: __kubelet_certificates_there

- name: Absent | Stop the approver
  ansible.builtin.systemd_service:
    name: "{{ __kubelet_certificates_unit }}"
    state: stopped
    enabled: false
  when: __kubelet_certificates_there.stat.exists
  register: __kubelet_certificates_stopped

- name: Absent | Delete the approver's service account
  # No module deletes objects.
  ansible.builtin.command:
    argv:
      - kubectl
      - "--kubeconfig={{ kubelet_certificates_kubeconfig }}"
      - delete
      - --ignore-not-found
      - --filename=-
    stdin: "{{ lookup('ansible.builtin.file', 'access.yml') }}"
  environment:
    # No HTTP proxy of /etc/environment leads to the cluster.
    NO_PROXY: "*"
  register: __kubelet_certificates_deleted
  changed_when: __kubelet_certificates_deleted.stdout | length > 0
  run_once: true

- name: Absent | Remove the approver's files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  # The unit last: by it a host tells that there is something to remove.
  loop: "{{ [__kubelet_certificates_modules, __kubelet_certificates_old_module] + __kubelet_certificates_files | map(attribute='path') | list }}"
  register: __kubelet_certificates_removed
