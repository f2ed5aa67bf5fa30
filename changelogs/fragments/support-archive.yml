---
minor_changes:
  - The new playbook ``support_archive`` writes versions, the plan, states and bounded logs of all hosts into one file, and removes secrets from them.
