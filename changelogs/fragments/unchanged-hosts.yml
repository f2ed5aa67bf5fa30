---
release_summary: Hosts that match the inventory take no part in most plays of ``site``.
minor_changes:
  - site - compares each member with the plan in one task, prints what differs, and runs the roles only on hosts that differ.
  - The time for a plan grows with the number of nodes, and no longer with its square.
  - cluster_info - lists at most 20 ``destinations`` for the pods of a PodDisruptionBudget on a node.
bugfixes:
  - kubernetes - starts the stopped kubelet of a member that was installed from packages, as it does with a bundle.
