---
argument_specs:
  main:
    short_description: Expose a host's metrics to Prometheus
    version_added: 0.12.0
    description:
      - Installs a service that makes the metrics of etcd, the controller manager, the scheduler and kube-proxy reachable from given networks.
      - It also serves metrics of the virtual IP, the proxies, certificates and snapshots on port 16446.
    options:
      metrics_networks:
        description: The IP addresses and CIDRs that may connect. Empty removes the service.
        type: list
        elements: str
        default: []
      metrics_address:
        description: The host's IP address, on which the service listens.
        type: str
        default: ""
