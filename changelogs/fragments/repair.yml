---
minor_changes:
  - restore - warns if a member, a snapshot or an archive has newer data than what is restored, unless the cluster still serves.
  - >-
    upgrade - a host keeps the snapshots of the last two versions and those that a trial or the way back to the previous minor version needs, and deletes
    the others (``keep_versions`` of ``etcd_snapshot``). Rename a snapshot to keep it. Of replaced programs, the first version and the last two are kept.
bugfixes:
  - >-
    repair - after a lost quorum, compares members, snapshots, archives and the last upload, shows their ages, and offers the newest. It used to continue
    from a member although a snapshot had newer data; that now needs ``-e repair_discard_newer=yes``.
  - repair - checks images, the kubelet's unit, the disk of the write-ahead log and whether etcd accepts a learner before it stops or removes anything.
  - etcd_snapshot, etcd_snapshots - a file of yours whose name only begins like that of a snapshot is no longer deleted.
