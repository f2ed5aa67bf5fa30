---
minor_changes:
  - >-
    The shipped ``ansible.cfg`` selects the new stdout callback ``quorum.kubeadm.terminal``. It shows the plan, one line for each phase, and each error once.
    To get Ansible's own output back, set ``ANSIBLE_STDOUT_CALLBACK=default`` or delete the line ``stdout_callback`` from ``ansible.cfg``; do so for scripts
    that read task results or the play recap. ``-v`` also shows Ansible's own output. Plays of other playbooks are shown as before.
  - The new callback ``quorum.kubeadm.result_file`` writes the result of any playbook as JSON to the file that ``QUORUM_RESULT_FILE`` names.
  - phases callback - the table is left out where ``quorum.kubeadm.terminal`` has shown the duration of every play.
