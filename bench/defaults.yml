---
# Turns off what bare kubeadm lacks, for the benchmarks that simulate nodes or measure drains.
cluster_node_loss_budget: 0
cluster_dns_on_every_node: false
cluster_pods_use_endpoint: false
cluster_orderly_shutdown: false
cluster_reserve_resources: false
cluster_kubelet_serving_certificates: false
cluster_snapshot_schedule: ""
cluster_renewal_schedule: ""
cluster_encryption_provider: identity
