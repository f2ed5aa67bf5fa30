---
minor_changes:
  - >-
    A drain starts the replacement of a single replica first wherever that is safe, and evicts the pod as before if the replacement does not come.
    ``cluster_drain_replace_first: false`` turns that off; ``true`` still stops the drain instead.
  - >-
    Behind a load balancer, ``site`` installs the health reporter on each control plane, and ``cluster_firewall`` opens its port 16445. Maintenance takes a
    control plane out first if the load balancer is seen to ask it, so ``cluster_balancer_check`` is no longer needed. ``readyz`` turns the reporter off.
  - Without ``cluster_containerd_version``, a node that joins gets the containerd that most members have, if Docker's repository still offers it.
bugfixes:
  - The health reporter no longer reports a fault after its own start, which lasted five seconds on a control plane without an etcd member.
    The next ``site`` restarts the reporters, one at a time.
