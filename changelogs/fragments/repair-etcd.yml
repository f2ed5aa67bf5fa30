---
minor_changes:
  - >-
    ``repair`` rebuilds an etcd member that is damaged, corrupt, removed or part of another cluster, clears the alarm NOSPACE, and continues from a survivor
    if the quorum is lost for good.
bugfixes:
  - >-
    Under the alarm NOSPACE, the module ``etcd_defragment`` never compacted, and could succeed while the alarm was still raised. It now compacts, defragments
    all members, clears the alarm and tests a write, or fails and names the largest resources.
  - An alarm CORRUPT that names no member made the modules that read etcd's alarms fail.
