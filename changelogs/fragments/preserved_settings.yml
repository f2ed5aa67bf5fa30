---
minor_changes:
  - >-
    The new input ``cluster_containerd_config``, and ``containerd_config`` of the role containerd, take fields of containerd's ``config.toml``, also per host.
  - >-
    site.yml - restarts containerd on one member of the cluster at a time, and stops at the first on which it does not come back.
  - >-
    config_files, bundle_files - copy a file that the collection has no record of writing to ``/var/lib/quorum.kubeadm/backups`` before they replace it, and
    return ``backups``.
bugfixes:
  - >-
    site.yml, upgrade.yml - no longer drop fields that were set by hand in containerd's ``config.toml``. They refuse before any change, and print the lines for
    the inventory that keep them. containerd's directories and snapshotter never change under running containers.
  - >-
    upgrade.yml - no longer drops flags, volumes, environment variables and other fields that were set by hand in static pod manifests or in the kubelet's
    configuration. It keeps those that the inventory has, and refuses for the others unless ``-e discard_settings=yes`` is given.
  - >-
    reconfigure.yml - removes settings that stored data or logins depend on, such as encryption at rest and OIDC, only with ``-e discard_settings=yes``.
  - >-
    site.yml - lets no control plane join without such settings of the other control planes.
