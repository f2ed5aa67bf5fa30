---
bugfixes:
  - With ``cluster_node_loss_budget``, a slow disk or a lack of CPU time on one control plane could evict the pods of the workers that were connected to it.
    Their kubelets now reconnect. If the budget is below 32, their heartbeats also have a shorter timeout.
    On an existing cluster, raise the budget by two seconds and run ``reconfigure``, which restarts the API servers, controller managers and kubelets
    in turn. You can then set the budget back in the same way.
