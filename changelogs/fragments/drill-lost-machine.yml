---
minor_changes:
  - >-
    drill - the new faults ``worker_powered_off``, ``worker_frozen``, ``worker_cut_off``, ``worker_shut_down`` and ``leader_powered_off`` measure the API, DNS,
    Services and an open watch from a pod, and report false alarms. They run only if ``drill_faults`` names them. ``drill_pod_view`` adds that view to the
    other faults.
