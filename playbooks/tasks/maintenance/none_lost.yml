---
# Follows a block with the condition `not query('quorum.kubeadm._lost_connections')`, which skips its tasks after a lost connection. Makes that a failure.
- name: Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections')
    fail_msg: "A connection was lost, so the remaining tasks were skipped: {{ query('quorum.kubeadm._lost_connections') | join('; ') }}"
    quiet: true
