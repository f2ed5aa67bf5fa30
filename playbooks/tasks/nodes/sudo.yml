---
# A variable of each host, since `become` on a play would also apply to what a hook delegates to the controller.
- name: Use sudo where the login is not root
  ansible.builtin.add_host:
    name: "{{ item }}"
    ansible_become: true
  loop: "{{ query('quorum.kubeadm.sudo_hosts') }}"
  changed_when: false
