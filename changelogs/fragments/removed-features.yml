---
minor_changes:
  - The plan of ``upgrade`` names the workloads that use a feature which a minor version on its path removes, such as ``gitRepo`` volumes.
