---
# The scenarios that need a cluster share these machines, one after the other; see tests/run_molecule.
platforms:
  - {name: shared-cp1, address: 198.18.73.11, groups: [first]}
  - {name: shared-cp2, address: 198.18.73.12, groups: [second]}
  - {name: shared-w1, address: 198.18.73.21, groups: [worker]}
