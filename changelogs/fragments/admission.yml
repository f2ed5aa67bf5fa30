---
minor_changes:
  - >-
    Procedures try their evictions, the replacements of the evicted pods, and kubeadm's objects by dry runs before any change, and quote what the API server
    refuses. ``-e ignore_admission=yes`` goes on regardless.
  - node_drain - keeps the last ready pod of a webhook that has to admit its own pods until another one is ready, and quotes the Event of a pod that stays down.
  - cluster_info - with the new option ``obstacles_only``, the facts about drains no longer grow with the number of pods. Plans of large clusters are faster.
bugfixes:
  - A drain no longer evicts pods that cannot come back, for example because of a dead webhook, a new policy, or a deleted ConfigMap or claim.
  - A node with two of Rook's OSDs is no longer refused by ``upgrade`` and ``reboot``, and ``skip_drain`` is not advised for such pods.
