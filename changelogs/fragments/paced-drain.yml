---
minor_changes:
  - node_drain - keeps each workload serving without a PodDisruptionBudget, waits for the pods of operators and for CSI volumes to be detached, and notices an
    unschedulable replacement early. New options are ``wave``, ``job_timeout``, ``replace_first`` and ``interrupted``.
  - A drain gives running Jobs ``cluster_drain_job_timeout`` seconds to finish. ``cluster_drain_timeout`` begins again whenever a pod leaves.
  - With ``cluster_drain_replace_first``, a Deployment of one replica gets its replacement before its pod is evicted.
  - remove_node - waits for the evicted pods before it resets a machine, also the last one. If they do not run, a repeated run waits again; the message says how
    to continue without them.
