---
# Undoes availability.yml of inventories/lab, so that the playbooks do the same work as the commands that they are compared with.
cluster_node_loss_budget: null
cluster_dns_on_every_node: false
cluster_pods_use_endpoint: false
cluster_orderly_shutdown: false
cluster_reserve_resources: false
