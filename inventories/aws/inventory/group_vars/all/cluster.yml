---
# docs/reference/inputs.md lists all inputs.

cluster_endpoint_type: load_balancer
# hosts.yml has the load balancer's own name. A CNAME record of yours can point to another load balancer later.
# cluster_endpoint_name: api.example.org

cluster_node_labels:
  topology.kubernetes.io/zone: "{{ zone }}"

# This file on the controller grants administrator rights.
cluster_fetch_kubeconfig_to: ~/.kube/aws-{{ cluster_name }}
