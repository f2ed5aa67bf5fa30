---
release_summary: >-
  The first release. ``ansible-playbook site.yml`` makes a highly available Kubernetes cluster of bare machines, on premises behind a virtual IP that
  keepalived moves and HAProxy on the control planes or on machines of their own, in a cloud behind its load balancer, or with HAProxy on every node.
major_changes:
  - Four types of endpoint, ``vip``, ``load_balancer``, ``node_local`` and ``external``; ``docs/install/endpoints.md`` has a picture of each.
  - A load balancer is tested before anything on any host is changed, and the message says what is likely to be set wrong (``cluster_balancer_test``).
  - A node joins at any time later, with ``--limit`` of itself alone; what the run leaves out is read and not changed.
  - A lost machine is replaced by a new one of the same name in one run.
  - Every single fault of a virtual IP costs at most a second, by a documented model; timings that could cost more than ``cluster_failover_budget`` are refused.
  - "A planned move costs what is in flight: somebody has the address all the time, and an API server leaves in order when its machine shuts down."
  - The drill, ``playbooks/drill.yml``, breaks a cluster's endpoint in every way and measures what that costs, with a page to look at.
known_issues:
  - There are no playbooks yet that upgrade a cluster or remove a node.
