---
minor_changes:
  - The links and pictures of the READMEs work in a clone. ``docs/reference/tested.md`` lists what is tested, and what has not run.
bugfixes:
  - The sample inventories said that ``cluster_kubernetes_version`` can be deleted. If you did, set it again, because the default may change with a release.
