---
minor_changes:
  - Drains, admission checks, pod restarts and the rewrite of Secrets wait for a failing API server as long as other tasks do. That is 90 seconds for
    ``InternalError``, and the task's time limit for an overloaded server.
  - The next run of ``site`` updates the programs of the roles ``etcd_snapshots`` and ``kubelet_certificates``, and restarts the timer and the approver.
bugfixes:
  - Drains and pod restarts repeat a patch or a deletion that an API server forbids because it has not read the roles yet.
