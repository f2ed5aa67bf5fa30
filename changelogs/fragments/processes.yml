---
bugfixes:
  - >-
    A control plane component counts as running while any of its threads hangs, for example on a disk. Before, ``repair`` could move the data of a killed etcd
    that was still writing.
