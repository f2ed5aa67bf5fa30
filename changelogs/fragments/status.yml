---
minor_changes:
  - >-
    The playbook ``status`` tells on one screen how a cluster is, what is at risk, and what to do next. It changes nothing, and works with hosts off and the
    API down. Its exit status and the key ``cluster`` of the result file serve a cron job.
  - "``node_info`` has the option ``glance``, and ``cluster_info`` has ``etcd_timeout``."
