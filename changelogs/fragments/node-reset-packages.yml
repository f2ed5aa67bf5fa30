---
bugfixes:
  - node_reset - a playbook that includes the role's ``packages`` tasks alone works again. Since 0.20.0 it failed for lack of ``software_files``.
