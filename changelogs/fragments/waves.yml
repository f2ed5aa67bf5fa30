---
minor_changes:
  - >-
    Rolling procedures visit workers in waves instead of fixed batches. ``cluster_workers_at_once`` is the upper limit; each wave is in one zone, leaves room
    for the evicted pods, and stays within what workloads and PodDisruptionBudgets tolerate.
  - >-
    Nodes that a run has yet to drain have the taint ``quorum.kubeadm/drain-pending:PreferNoSchedule``, so that evicted pods prefer the nodes that are done.
