---
minor_changes:
  - verify - new lines name unavailable APIServices and admission webhooks that are down. They fail the run, except for a webhook that fails open.
  - The new inputs ``cluster_probe_namespace`` and ``cluster_probe_labels`` get the pods of ``verify``, the measuring clients and the drill past admission
    policies. The roles ``measured`` and ``drill`` and the module ``pod_probe`` have matching options.
bugfixes:
  - verify, drill, measured - use an existing namespace if a temporary one is not admitted, or if an unavailable API would block its deletion.
  - verify - pods that are not admitted, a denied ``exec`` and a NetworkPolicy are no longer reported as faults of the pod network. Those lines say that they
    could not run, and do not fail the run.
  - verify, drill - results are reported even if the cleanup fails, and those of ``verify`` even if the Helm releases cannot be inspected.
  - verify - a check that had nothing to look at no longer passes. A cluster without workers, or with one node, has no line about workers or about connections
    between nodes.
  - drill, measured - show why the clients' account could not be created, which ``no_log`` had hidden.
