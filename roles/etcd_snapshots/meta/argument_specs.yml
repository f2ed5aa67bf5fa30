---
argument_specs:
  main:
    short_description: Schedule etcd snapshots on a control plane
    description:
      - >-
        Installs a systemd timer that takes and verifies snapshots of the local etcd member, and keeps the newest. Control planes with the same schedule take
        turns.
      - The files contain all of the cluster's data, and only root can read them. They do not contain the cluster's keys.
    options:
      etcd_snapshots_schedule:
        description: The schedule, as a systemd calendar expression such as hourly; see systemd.time(7). Empty removes the timer and keeps the snapshots.
        type: str
        default: ""
      etcd_snapshots_keep:
        description: The number of snapshots to keep. With 0, the newest twelve and one a day for a week, in at most a tenth of the file system.
        type: int
        default: 7
      etcd_snapshots_directory:
        description: The directory of the snapshots.
        type: str
        default: /var/lib/quorum.kubeadm/snapshots
      etcd_snapshots_metrics_file:
        description: A file for Prometheus' node exporter, with the time and the size of the last snapshot.
        type: str
        default: /var/lib/quorum.kubeadm/metrics/etcd_snapshots.prom
