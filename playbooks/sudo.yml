---
# A building block of look.yml and support_archive.yml, to be imported and not run by itself.
# A play of its own, because add_host puts hosts outside --limit among those of the play that it runs in. It shares the plan's name, and so its phase.
- name: Gather facts and plan
  hosts: "{{ everybody if everybody is defined else lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  tasks:
    # A variable of each host, since `become` on a play would also apply to what a hook delegates to the controller.
    - name: Use sudo where the login is not root
      ansible.builtin.add_host:
        name: "{{ item }}"
        ansible_become: true
      loop: "{{ query('quorum.kubeadm._sudo_hosts') }}"
      changed_when: false
