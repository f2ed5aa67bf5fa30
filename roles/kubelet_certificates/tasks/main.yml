---
- name: Install the certificate approver
  ansible.builtin.include_tasks: present.yml
  when: kubelet_certificates_state == 'present'

- name: Remove the certificate approver
  ansible.builtin.include_tasks: absent.yml
  when: kubelet_certificates_state == 'absent'
