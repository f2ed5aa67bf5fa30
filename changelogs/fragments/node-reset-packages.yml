---
bugfixes:
  - node_reset - a playbook that sets ``node_reset_done.proxies`` and includes only the role's ``packages`` tasks works again.
    Since 0.20.0 it failed for lack of ``software_files``.
