---
minor_changes:
  - "``repair`` advises how to replace a lost machine, besides how to remove it."
  - In check mode, the callback ``terminal`` marks each task with "would run".
  - Some sentences of plans and reports are reworded. Programs should read the result file instead.
