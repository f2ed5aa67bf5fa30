---
# Keeps the earlier name quorum.kubeadm.drift.preserve. Ansible has no redirects for playbooks.
- name: Check that no setting is lost
  ansible.builtin.import_playbook: ../tasks/drift/preserve.yml
