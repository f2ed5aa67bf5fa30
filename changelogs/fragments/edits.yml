---
bugfixes:
  - >-
    ``upgrade`` and ``reconfigure`` keep edits of the objects of CoreDNS and kube-proxy, such as a memory limit, which they used to reset without a word.
    ``adopt`` and ``verify`` name them. ``kubectl -n kube-system rollout history deployment/coredns --revision=NUMBER`` shows what earlier runs have replaced.
  - "``reconfigure`` and ``change_endpoint`` keep kube-proxy's ``minReadySeconds`` and ``maxUnavailable``."
  - >-
    ``upgrade`` finds a Corefile or a CoreDNS that kubeadm cannot migrate before it changes anything. ``cluster_ignore_preflight_errors`` accepts
    ``CoreDNSUnsupportedPlugins`` and ``CoreDNSMigration``.
  - >-
    ``site`` keeps edited fields of a pod network that comes from a manifest, and refuses to upgrade a Helm release over edits made with ``kubectl`` or
    ``helm upgrade``. ``-e discard_settings=yes`` overwrites them. ``verify`` and ``adopt`` list them.
minor_changes:
  - >-
    New options: ``edits`` of ``apply_manifests``, with ``calico_edits`` and ``manifests_edits`` in the roles, and ``discard_edits`` of ``helm_releases``.
