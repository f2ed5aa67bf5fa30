---
platforms:
  - {name: release-cp1, address: 198.18.84.11, groups: [first]}
  - {name: release-cp2, address: 198.18.84.12, groups: [second]}
  - {name: release-w1, address: 198.18.84.21, groups: [worker]}
scenario:
  # Without `check`: join credentials need a cluster, which a check run does not create.
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
