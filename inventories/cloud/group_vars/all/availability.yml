---
# With these inputs, a lost machine costs applications less: docs/configuration/node-loss.md.
# Delete this file for Kubernetes' defaults. On an existing cluster, quorum.kubeadm.reconfigure applies a change.

# Seconds until a lost node's pods leave their Services.
# The load balancer must notice a dead API server within 20 seconds. Write 47 or more if control planes run applications.
cluster_node_loss_budget: 40
cluster_dns_on_every_node: true
cluster_orderly_shutdown: true
cluster_reserve_resources: true
