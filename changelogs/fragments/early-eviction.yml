---
breaking_changes:
  - >-
    ``cluster_node_loss_budget`` no longer shortens the toleration of every pod, which deleted bare pods, Jobs and ``emptyDir`` data after a short outage.
    Only pods that lose nothing are evicted early, from Kubernetes 1.36, and none while all workers are lost.
    **Run ``quorum.kubeadm.reconfigure`` on a cluster with a budget.** It restarts the API servers one at a time, and gives running pods five minutes again.
bugfixes:
  - A cluster with a budget from 0.23.0 or earlier gets the script for a slow API server and the shorter heartbeat timeout by ``reconfigure``.
  - >-
    Cilium gets ``loadBalancer.serviceTopology`` with ``cluster_dns_on_every_node``, and the ping timeouts of ``cluster_node_loss_budget``.
    The next ``site`` replaces its agents for that. ``verify`` says if a Cilium of your own ignores DNS on every node.
  - >-
    The examples leave ``cluster_pods_use_endpoint`` off with Cilium, whose entity ``kube-apiserver`` would no longer match the control planes.
    ``reconfigure`` refuses to switch it on while a policy admits that entity.
