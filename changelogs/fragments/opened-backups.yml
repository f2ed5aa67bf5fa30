---
major_changes:
  - undelete - the new playbook brings a namespace or single objects back from a backup into the running cluster.
minor_changes:
  - >-
    ``snapshot``, and the timer once a day, prove a backup: a throwaway etcd and API server read every object of it. ``status``, ``verify`` and the metric
    ``quorum_snapshot_proven_timestamp_seconds`` show the age of the last one. ``snapshot`` fails after writing an archive that has unreadable objects.
  - etcd_snapshot - the option ``prove`` does the same for its snapshot.
  - upgrade, apply - the new etcd and API server first read a fresh snapshot with their new flags. ``-e skip_rehearsal=yes`` leaves that out.
breaking_changes:
  - >-
    A drain first lets other nodes pull the images of the pods that will leave, and stops if one cannot. To evict such pods as before, add
    ``-e ignore_missing_images=yes``, or set ``ignore_missing_images`` of the module ``node_drain`` or ``node_maintenance_ignore_missing_images`` of the role.
