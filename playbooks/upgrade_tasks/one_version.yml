---
# Keeps the earlier name quorum.kubeadm.upgrade_tasks.one_version. Ansible has no redirects for playbooks.
- name: Upgrade by one version
  ansible.builtin.import_playbook: ../tasks/upgrade/one_version.yml
