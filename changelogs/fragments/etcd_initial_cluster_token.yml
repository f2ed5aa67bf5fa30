---
bugfixes:
  - >-
    reconfigure - ``initial-cluster-token`` in etcd's ``extraArgs`` is no longer repeated in etcd's manifest, which then differed from the inventory after
    every run.
