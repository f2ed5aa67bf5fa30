---
minor_changes:
  - >-
    renew_certificates, upgrade, reboot, reconfigure, remove_node - a node that is not Ready and is excluded by ``--limit`` no longer blocks the run, as long as
    etcd keeps its quorum. It is named as left behind, with the command that catches it up.
  - >-
    reboot, upgrade, remove_node - the plan refuses pods without a controller (``-e evict_unmanaged_pods=yes`` evicts them), and a drain whose pods have no
    other node to satisfy their PodDisruptionBudget (``-e skip_drain=yes`` goes without a drain).
  - reboot - the plan refuses to reboot the machine that Ansible runs on.
  - The plan refuses a cluster with an external etcd or another container runtime, for the procedures that would fail on it.
  - >-
    VRRP between the proxies is tested before keepalived is set up, and package repositories from the hosts that will install from them. ``cluster_port_test``
    applies to both. The new modules are ``vrrp_probe``, ``repository_probe`` and ``network_report``.
  - upgrade, renew_certificates, reconfigure - the plan checks clocks, disk space, inodes and read-only file systems of the nodes that are visited.
  - node_maintenance - new inputs ``node_maintenance_absent`` and ``node_maintenance_evict_unmanaged``.
bugfixes:
  - site - a closed port is reported once, with all hosts that cannot reach it.
  - A ``sudo`` that times out because the host's own name does not resolve gets that advice, not ``NOPASSWD``.
  - upgrade - a PodDisruptionBudget that allows no eviction blocks the run only if it has a pod on a node that is drained.
