---
bugfixes:
  - >-
    ``site`` no longer reports success while kube-proxy or CoreDNS crash on a node of the run. After ``cluster_pod_network_timeout`` it fails with each pod,
    its node and the last lines of its log.
