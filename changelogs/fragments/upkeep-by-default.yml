---
major_changes:
  - site - installs hourly snapshots of etcd and the daily check for certificates to renew, also on existing clusters, and takes the first snapshot. Set
    ``cluster_snapshot_schedule`` or ``cluster_renewal_schedule`` to ``off`` to go without. Without ``cluster_snapshot_keep``, snapshots reach back up to a
    week in at most a tenth of the disk. ``site`` and ``verify`` warn if that is too little.
  - site, reconfigure - members of etcd 3.6 and later defragment their database when they start, if that frees 100 MiB. On an existing cluster, the next
    ``reconfigure`` restarts the members one at a time for it.
minor_changes:
  - snapshot - needs no input. Archives go into ``~/.local/share/quorum.kubeadm/snapshots``, unencrypted if the run has no vault password.
    ``verify`` does not count one in the default directory of a container, or on a control plane.
  - snapshot_uploads - without ``cluster_snapshot_destination_keep``, one archive a day is kept for 30 days, besides the newest 30.
  - etcd_snapshots - works with a custom ``certificatesDir``, and takes no snapshot that would cause disk pressure.
security_fixes:
  - renewal_timer - the timer gave new credentials to every user's copy of ``admin.conf`` in ``/home``, so that none ever expired. It now updates only
    ``/root/.kube/config``. Run ``site`` to update the timer.
bugfixes:
  - etcd_snapshots - a snapshot that was due during a boot or a restart of etcd failed, and with it ``verify``.
  - remove_node - the scheduled snapshots of a dedicated etcd host moved to a control plane although the other members have the same.
