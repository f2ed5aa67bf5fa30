---
bugfixes:
  - With ``cluster_node_loss_budget``, a slow disk or a lack of CPU time on one control plane could evict the pods of the workers that were connected to it.
    Their kubelets now reconnect, and with a budget below 32 give up a heartbeat sooner. On an existing cluster, raise the budget by two seconds
    and run ``reconfigure``, which restarts the API servers, controller managers and kubelets in turn.
