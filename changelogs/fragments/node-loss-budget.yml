---
minor_changes:
  - The new input ``cluster_node_loss_budget`` sets the seconds after which a lost node's pods have left their Services. ``verify`` says what a lost node costs.
  - With a budget, the kubelet, kube-proxy and calico-node close a connection to a dead API server or virtual IP within seconds.
  - The new input ``cluster_reserve_resources`` reserves memory and CPU for the system, the kubelet, etcd and the API server, by the size of each machine.
  - The next ``site`` rewrites the program of the renewal timer where it is installed, so that it respects the budget.
