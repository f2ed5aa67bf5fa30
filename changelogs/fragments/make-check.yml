---
minor_changes:
  - In a clone, ``make check``, ``make build`` and ``make docs`` need only Python and make, and no longer root, Docker or a bundle.
