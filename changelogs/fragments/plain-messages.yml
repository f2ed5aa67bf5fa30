---
minor_changes:
  - The plans, refusals and summaries of ``repair``, ``restore``, ``rotate_ca`` and ``rollback`` are reworded. More of them, and of the lines of ``verify``,
    name the complete command to run next. Scripts that match this text need to be adapted.
    The keys of the JSON result and the ``kind`` of a cause are unchanged.
bugfixes:
  - A refusal of ``site`` or ``restore`` no longer blames the inventory when the cause is something else.
  - A refusal after the first stage of ``rotate_ca``, or after a part of ``rollback``, ``upgrade`` or ``reconfigure``, no longer says that nothing was changed.
  - >-
    repair, verify - no longer take the answers of an API server whose etcd member has started a new cluster for the cluster's. After the loss of a quorum,
    ``repair`` reported deleted objects, and created them in that empty cluster.
