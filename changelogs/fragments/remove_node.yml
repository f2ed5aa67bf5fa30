---
bugfixes:
  - remove_node - no longer closes the port of an old endpoint that ``change_endpoint`` has kept.
