---
minor_changes:
  - >-
    Internal modules that belong together are steps of one module, such as ``_repair_host`` and ``_visit``. ``admission_info`` and ``workload_info`` are
    steps of the internal ``_drain_info``; the plan of a rolling procedure shows what they find.
