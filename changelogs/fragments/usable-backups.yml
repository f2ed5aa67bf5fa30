---
breaking_changes:
  - snapshot - the run fails if its vault password opens none of the cluster's earlier encrypted archives. After a change of the password, run it a second
    time, and delete the archives of the old password when you no longer need them.
  - restore - a run that continues an unfinished restore refuses another snapshot in ``-e restore``, which it used to ignore. Leave the variable out to
    finish, or add ``-e restore_again=yes``.
  - snapshot_uploads - a destination on a tmpfs is refused, and ``verify`` fails if a control plane does not see the newest archive in the directory. Mount
    the same durable storage on all control planes.
minor_changes:
  - restore - a snapshot from before ``change_endpoint`` is restored with the inventory's endpoint.
  - restore, snapshot_extract - an archive that was gzipped or repacked opens. In check mode, ``snapshot_extract`` verifies the whole archive.
bugfixes:
  - snapshot - an archive with a mistyped password, or without the keys that ``restore`` needs, was called verified and replaced usable ones.
  - etcd_snapshots, etcd_snapshot - snapshots of a damaged database, or of an etcd that had lost its data, replaced usable ones. After the clock was set back,
    the new snapshot was deleted. Run ``site`` to update the timer.
  - snapshot_uploads - archives for new recipients replaced those that only the former keys open.
  - restore, repair - watchers could miss changes after a second restore. etcd's revision now starts at a number of 15 digits that grows with the time.
  - restore, snapshot_extract - a damaged archive gets a message in place of a traceback, in bounded memory.
  - verify - scheduled snapshots no longer pass if a host has none yet, or if one is overdue.
