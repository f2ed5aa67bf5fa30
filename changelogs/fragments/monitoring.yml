---
release_summary: Metrics, alerts and a dashboard; encrypted backups in S3.
major_changes:
  - "``cluster_metrics_networks`` exposes the metrics of etcd, the controller manager, the scheduler, kube-proxy and the collection to named networks."
  - The playbook ``monitoring`` writes a scrape configuration, alert rules and a Grafana dashboard. With ``drill_prometheus``, the drill tests the alerts.
  - "``cluster_snapshot_destination`` uploads encrypted archives to S3 or a directory on a schedule. ``restore`` takes their URL, or ``newest``."
minor_changes:
  - An upgrade from a bundle copies kubelet and kubectl to a node before it is drained.
  - A killed scheduled snapshot blocks the other control planes for one minute instead of 15.
