---
minor_changes:
  - >-
    The new playbook ``quorum.kubeadm.repair`` prints the causes of a broken cluster, each with its evidence, remedy and cost. With ``-e repair=CLUSTER_NAME``
    it applies the remedies and verifies the cluster. It needs no API server.
  - "``verify`` prints causes first, each with the failed checks that follow from it. The result file has them as ``causes``."
  - "``site``, ``drill`` and the rolling procedures refuse a damaged cluster at once and name ``repair``, instead of waiting for a timeout."
  - The Lease records the options of a rolling procedure, so that ``verify`` and ``repair`` can print the command that continues it.
bugfixes:
  - If most hosts were slow to answer, the plan could report the correct clock of a quick one as behind, and refuse the run.
