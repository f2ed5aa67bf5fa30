---
bugfixes:
  - A restart of the API server no longer ends a run. Requests are repeated after 5xx and 429 answers, and for 90 seconds after the ``Forbidden`` or
    ``Unauthorized`` of a server that has just started. The default ``timeout`` of ``join_credentials`` and ``node_marks`` is now 240 seconds.
  - Waits for Calico, manifests and nodes fail only when nothing has advanced for ``cluster_pod_network_timeout`` seconds. Before, that was the limit for the
    whole rollout, which a healthy one exceeded on a large cluster.
  - A control plane that is too slow for HAProxy's fastest checks is returned to service after a visit.
  - On a slow machine, ``kubeadm init`` no longer gives up one minute after the API server was started. The default of ``timeouts.kubernetesAPICall`` is
    four minutes for control planes.
  - Before a node is taken out of service, procedures wait up to ``node_maintenance_timeout`` (300 seconds) for the other control planes, instead of 60 seconds.
