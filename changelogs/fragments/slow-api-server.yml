---
bugfixes:
  - With ``cluster_node_loss_budget``, a slow disk or a lack of CPU time on one control plane no longer evicts the pods of the workers that are connected to it.
    On an existing cluster, change the budget, for example by one second, and run ``reconfigure``.
