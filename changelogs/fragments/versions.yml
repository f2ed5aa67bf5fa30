---
release_summary: Clusters from Kubernetes 1.31 on can be adopted, and upgraded to the newest version by one command.
minor_changes:
  - Support Kubernetes 1.38, tested with its release candidate. The default stays 1.37.2.
  - upgrade, reboot, reconfigure - announce the downtime of a cluster that has one control plane, as ``renew_certificates`` does.
  - adopt, upgrade - support existing clusters from Kubernetes 1.31 on. New clusters still need 1.35 or later.
  - upgrade - without ``cluster_upgrade_path``, an upgrade by several minor versions is no longer refused. It takes the newest patch release of each minor in
    between from the repository or the bundles, and installs up to eight versions in one run.
  - upgrade - raises etcd to 3.5.27 before Kubernetes 1.34.
  - upgrade - what a later version of the path would refuse is refused before the first node is changed.
bugfixes:
  - A flag or admission plugin that only a later minor version has is refused.
  - Feature gates in a ``kubeadm-config`` that was written by hand may have blanks, and values such as ``True``.
  - upgrade - etcd 3.7 could crash at start on a member that had run etcd 3.5 shortly before.
  - upgrade - refuses every feature gate of kubeadm in ``kubeadm-config`` that the new version no longer has, such as ``PublicKeysECDSA`` in 1.37.
  - snapshot, restore, upgrade - work with an image of etcd 3.5 that has no ``etcdutl``.
