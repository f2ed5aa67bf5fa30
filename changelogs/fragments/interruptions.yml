---
minor_changes:
  - reboot, upgrade, remove_node - the plan lists what will be interrupted, also in check mode. The result file has the whole list as ``interruptions``.
  - reboot, upgrade, remove_node - whether pods under a budget have another node is also judged by affinity, volumes, host ports and free resources.
  - upgrade - healthy installations of CloudNativePG and Longhorn no longer need ``upgrade_despite_budgets``.
  - verify - warns if etcd would lose its quorum with one zone.
