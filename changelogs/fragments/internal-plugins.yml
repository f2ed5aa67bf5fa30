---
minor_changes:
  - The names of internal modules, filters and lookups begin with an underscore, and the reference leaves them out. Many internal modules are merged. Those that
    ``docs/reference/interfaces.md`` lists keep their names.
