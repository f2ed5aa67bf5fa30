---
minor_changes:
  - With ``cluster_dns_on_every_node``, every node runs CoreDNS and answers its own pods' queries.
  - With ``cluster_pods_use_endpoint``, the Service ``kubernetes`` points at the control plane endpoint, so pods fail over with it.
