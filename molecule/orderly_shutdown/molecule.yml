---
# The unit, without a cluster. tests/long/test_node_loss_shutdown.py shuts nodes down.
platforms:
  - {name: quorum-orderly-shutdown, address: 198.18.86.11}
