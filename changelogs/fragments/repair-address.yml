---
minor_changes:
  - >-
    ``repair`` moves a control plane, a worker or a dedicated etcd host that came back with another address. Its Node, pods and etcd data stay.
