---
major_changes:
  - The new playbook ``quorum.kubeadm.adopt`` writes the inventory for a kubeadm cluster that already runs, with its hand edits, and with its secrets in a
    vault. One control plane is enough to find the other nodes, and no host is changed.
bugfixes:
  - The lines for the inventory that a refused run prints now also mark a text that begins with ``#jinja2:`` as ``!unsafe``.
