---
bugfixes:
  - cluster_info - a large cluster is no longer reported as unreachable. Nodes, pods and budgets are read in pages, ``timeout`` applies to each request, and of
    ``kube-system`` only the objects that are needed are read.
  - node_drain - reads the owners of the node's pods by name, and no longer lists all workloads of the cluster for each node.
