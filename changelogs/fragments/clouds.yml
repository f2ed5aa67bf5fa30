---
bugfixes:
  - >-
    With ``cluster_balancer_check: reporter``, a control plane now resets the connections that the load balancer has left open. Their requests waited or
    failed while its etcd member restarted.
  - A load balancer that follows in the last ten seconds of ``cluster_balancer_wait`` no longer stops the run.
minor_changes:
  - The plan warns of a cloud controller manager's chart without ``cluster_cloud_controller``, and of a provider ID that lacks its provider or its instance.
  - A run warns if it cannot see where the load balancer sends connections.
