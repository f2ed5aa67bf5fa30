---
# With these inputs, a lost machine costs applications seconds instead of minutes: docs/configuration/node-loss.md.
# Delete this file for Kubernetes' defaults. On an existing cluster, quorum.kubeadm.reconfigure applies a change.

# Seconds until a lost node's pods leave their Services.
# Write 47 or more if control planes run applications.
cluster_node_loss_budget: "{{ 40 if cluster_endpoint_type in ['load_balancer', 'external'] else 20 }}"
cluster_dns_on_every_node: true
# NetworkPolicies must then allow egress to the VIP instead of the control planes. Cilium's policies would no longer recognise the API servers.
cluster_pods_use_endpoint: "{{ cluster_endpoint_type == 'vip' and cluster_pod_network | default('') != 'cilium' }}"
cluster_orderly_shutdown: true
cluster_reserve_resources: true
