---
minor_changes:
  - Playbooks refuse to start on an ansible-core that would print secrets, or that lacks a private interface which the collection needs.
bugfixes:
  - site - the comparison that skips unchanged hosts follows Ansible's precedence of variables. It could skip a host on which ``set_fact`` had changed a
    variable of a role.
