---
minor_changes:
  - user_kubeconfig - the new playbook writes a short-lived kubeconfig for a colleague on the controller, and binds a ClusterRole to that user.
  - >-
    suspend_node, resume_node - the new playbooks take one node out of service for a hardware repair, and return it. Meanwhile ``site`` and rolling procedures
    run only if ``--limit`` excludes the node.
  - node_drain - the states ``suspended`` and ``resumed`` set and remove a mark with which ``left`` fails.
