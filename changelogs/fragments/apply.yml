---
major_changes:
  - The playbook ``apply`` builds a cluster, or joins, upgrades, reconfigures and encrypts as far as the inventory asks, with one plan.
minor_changes:
  - Plans name a program's purpose in place of its files, and an input in place of its many flags. ``--diff`` lists those.
