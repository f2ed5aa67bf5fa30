---
# The units and a worker's part, without a cluster. tests/long/test_renewal_timer.py has control planes.
platforms:
  - {name: quorum-renewal-timer, address: 198.18.85.11}
