---
minor_changes:
  - >-
    A drain starts the replacement of a single replica first wherever that is safe, and evicts the pod as before if the replacement does not come.
    ``cluster_drain_replace_first: false`` turns that off; ``true`` still stops the drain instead.
