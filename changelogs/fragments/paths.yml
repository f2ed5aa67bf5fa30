---
bugfixes:
  - >-
    Advice and examples no longer put a bundle, snapshots, patches or certificates into the inventory's directory, where Ansible parses them as inventories
    and runs the bundle's programs. If you followed that advice, move them out, or into a hidden directory such as ``.patches``.
