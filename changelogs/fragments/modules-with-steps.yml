---
minor_changes:
  - >-
    The modules ``admission_info`` and ``workload_info`` are gone. The plan of a rolling procedure shows what they found.
