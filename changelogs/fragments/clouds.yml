---
bugfixes:
  - >-
    With ``cluster_balancer_check: reporter``, a control plane now resets the connections that the load balancer has left open. Their requests waited or
    failed while its etcd member restarted.
