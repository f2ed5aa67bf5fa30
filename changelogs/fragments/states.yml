---
minor_changes:
  - One table decides which playbook may run in which lasting state of a cluster, and ``docs/reference/states.md`` lists it.
  - "``site``, ``drill`` and ``reset`` accept ``-e procedure_takeover=yes``."
bugfixes:
  - "``site``, ``drill``, ``reset`` and ``restore`` take the Lease, and refuse to start while a run on another controller holds it. No renewal timer begins its
    turn during them."
  - "``site`` spreads CoreDNS whenever all its pods are on one node, and labels the nodes that an interrupted run has joined."
  - The refusals for a control plane that is lost during a rotation of CAs, or during another unfinished procedure, name the commands that replace it.
  - Procedures that drain nodes spread CoreDNS over two nodes at their end.
