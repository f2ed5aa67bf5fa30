---
breaking_changes:
  - A drain no longer evicts a pod whose Job would then fail for good. It waits, and stops at ``cluster_drain_timeout``; with ``skip_drain``, ``reboot`` and
    ``remove_node`` refuse. ``rotate_ca`` leaves such pods. To evict them as before, add ``-e fail_jobs=yes``, or set ``fail_jobs`` of the modules
    ``node_drain`` and ``pod_restart`` or ``node_maintenance_fail_jobs`` of the role.
  - A drain keeps the last ready pod of a degraded workload unless the plan has announced its outage. If you use ``node_drain`` or ``node_maintenance``
    without a plan, name such a workload in ``interrupted`` or ``node_maintenance_interrupted``.
  - The downtime report marks a visit with ``~`` if requests were late or writes paused, and with ``?`` if it was not measured throughout. If a program looks
    for the tick, let it read the new key ``mark`` in the result file. Neither fails a run.
minor_changes:
  - The list of interruptions has the new causes ``job_fails``, for some Jobs that had ``job``, and ``budget``. Outages that arise after the plan are printed
    before the drain, and ``rotate_ca`` prints what ``restart_pods`` will interrupt before it begins.
  - "``verify`` and the metrics watch the expiry of the issuers of your own CAs, and of the certificates that the API server's flags name, such as the client
    certificate for an external etcd."
bugfixes:
  - A procedure that took over from a killed run of another one could return a node to service with keepalived stopped, or its API server drained in HAProxy.
  - A drain could evict a pod without a controller that was scheduled just before the cordon.
  - "``remove_node`` takes the pods of DaemonSets out of their Services before it resets the machine."
  - The report no longer says that no write was lost if writes were not read back.
  - A drill fails a round in which no request was answered, no write was acknowledged, or a figure with a limit was not measured.
  - The metric ``quorum_etcd_alarm`` is absent instead of 0 if no member answers.
