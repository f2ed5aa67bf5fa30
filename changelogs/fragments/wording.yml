---
minor_changes:
  - Many messages about inputs and machines are reworded, and so are the descriptions of inputs and module options.
