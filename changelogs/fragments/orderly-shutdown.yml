---
minor_changes:
  - >-
    ``cluster_orderly_shutdown`` takes a node out of load balancers and its pods out of their Services at every shutdown, whoever starts it. A drained node
    leaves load balancers during its visit.
bugfixes:
  - >-
    reboot - the report lists an endpoint that stays ready on a machine that is off, as a DaemonSet's does, in ``services.outages``.
    Such an item has the key ``machine_off``. A script that requires no outages now fails for it, unless ``cluster_orderly_shutdown`` is set.
