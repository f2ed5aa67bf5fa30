---
breaking_changes:
  - >-
    Inputs, and the files and downloads that they name, have limits of size, nesting and count, which ``docs/install/requirements.md`` lists. Copy files of more
    than 16 MiB with a playbook of your own, and not with ``cluster_files``.
  - >-
    A variable after ``-e`` that looks like a misspelt option of the playbook, such as ``stop_at`` or ``skipDrain``, is refused. The run used to go on without
    the option. Rename a variable of your own that has such a name.
  - >-
    A certificate or key in ``cluster_files`` that follows a byte-order mark is refused, because Kubernetes ignores it. Save the file without the mark.
bugfixes:
  - Nested YAML aliases, deep nesting, an endless download, or a pipe or device as a path no longer take all memory, hang, or end in a traceback.
  - The time to check forwarded ports, files, mirrors, keys, taints and volumes grows in proportion to their number.
  - A wrong name with many dots in ``cluster_sysctls`` no longer hangs the plan.
  - Errors, also those of the filter ``join_facts``, shorten long input, and list at most 50 faults of one input.
