---
major_changes:
  - >-
    A new cluster needs no optional input to have snapshots, certificate renewal, encrypted Secrets, verified kubelets, a budget for a lost node,
    DNS on every node, an orderly shutdown and reservations. ``site`` and ``verify`` name each protection that is off, and what turns it on.
breaking_changes:
  - >-
    An input that is not set now means the best choice for the cluster.
    **To give an existing or adopted cluster the new defaults, run ``apply`` without ``--limit``.** The inventory needs no edit, and ``--check``
    shows the plan. ``site``, ``reconfigure`` and ``rotate_encryption_key`` in this order do the same.
    This installs timers and services, restarts the control planes and kubelets one at a time,
    replaces the pods of kube-proxy and calico-node, and encrypts the Secrets. Until then, other playbooks keep what the cluster has.
  - >-
    To keep a setting off, write ``false`` for ``cluster_kubelet_serving_certificates``, ``cluster_dns_on_every_node``, ``cluster_orderly_shutdown`` or
    ``cluster_reserve_resources``, and ``0`` for ``cluster_node_loss_budget``, where ``null`` now means the default.
    Removing ``cluster_pods_use_endpoint`` keeps what the cluster has; write ``false`` to turn it off.
    Exception: with your own pod network, and separate proxies or an ``external`` endpoint, ``apply`` turns it off unless it is ``true``.
minor_changes:
  - >-
    Rolling procedures other than ``remove_node`` drain an API server in your own HAProxy,
    if that is a service on hosts of the cluster with a socket of the level ``admin``.
  - >-
    ``change_endpoint`` no longer refuses a new endpoint that pods cannot use, unless ``cluster_pods_use_endpoint`` is ``true``.
    It lists the API servers in the Service ``kubernetes`` instead.
  - The default reservations leave out a node whose pods would no longer fit, by their requests or by the memory in use.
