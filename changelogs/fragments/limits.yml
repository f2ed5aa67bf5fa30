---
bugfixes:
  - Procedures no longer stop at one closed TLS handshake of a component that has just restarted, or at one failed request to etcd, HAProxy or the container
    runtime.
  - Drains, admission checks, pod restarts and the rewrite of Secrets repeat a request that a starting or busy API server refuses.
  - A control plane component gets five minutes for a restart in every procedure, and more if kubeadm's
    ``timeouts.controlPlaneComponentHealthCheck`` has lengthened its startup probe.
  - A rollback that is only slow no longer returns the node to the version on trial.
  - A new etcd member is waited for as long as it receives data, and the timeout of a defragmentation grows with the database.
security_fixes:
  - With ansible-core 2.21, the report showed the error of a task in a hook although the task had ``no_log``.
minor_changes:
  - etcd_snapshot - the result ``keys`` is also returned as ``key_count``, which Jinja can read with a dot.
