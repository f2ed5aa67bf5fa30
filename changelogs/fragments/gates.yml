---
minor_changes:
  - rolling procedures - ``cluster_gates`` lists commands and ``kubectl wait`` conditions that must hold before the first wave and after each.
  - rolling procedures - ``cluster_hook_before_drain`` and ``cluster_hook_after_return`` run your own task files around each node.
  - rolling procedures - ``-e stop_after=N`` and ``-e stop_before=TIME`` stop a run cleanly. The JSON result has the new key ``stopped``.
