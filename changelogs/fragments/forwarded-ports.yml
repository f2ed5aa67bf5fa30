---
minor_changes:
  - The new input ``cluster_forwarded_ports`` forwards TCP ports such as 80 and 443 from the virtual IP, or from ``cluster_forwarded_addresses``, to
    applications on the nodes. A second HAProxy process serves them, with limits of its own.
