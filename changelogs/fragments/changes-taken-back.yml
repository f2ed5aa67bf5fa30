---
minor_changes:
  - >-
    reconfigure - a node is drained, and its kubelet writes new checkpoints, when its CPU, memory or topology manager gets another policy, or a static policy
    other options or reservations. The plan names these nodes, and the variables of a drain apply, such as ``skip_drain``.
  - repair - finds a kubelet that exits over its CPU or memory checkpoint, and lets it write a new one.
  - reconfigure - the plan announces a second pass, the removal of the approver of kubelet certificates, and a change of ``cluster_orderly_shutdown``.
bugfixes:
  - >-
    reconfigure - the kubelet and the static pods count as up only when their processes stay, and a node whose kubelet has changed only when it starts a test
    pod. One answer of ``/healthz`` was enough, so ``cpuManagerPolicy: static`` left a kubelet down without its old files.
  - reconfigure - a control plane gets its old settings back if no controller manager keeps the lead with the new ones.
  - site - a node that starts no test pod after a change of containerd gets the old configuration back, and the run stops there.
  - site - HAProxy, keepalived and the collection's services get their old files back if they do not stay up after a change.
  - upgrade - the run stops at a worker, or a control plane with a new containerd, that no longer starts a test pod.
  - reconfigure - the second pass no longer lists, and visits control planes for, files that the first one has written.
  - A rolling procedure that fails before it has touched a node releases the Lease.
  - The refusal after an unfinished procedure names the ``--limit`` and the options of that run.
