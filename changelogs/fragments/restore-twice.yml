---
bugfixes:
  - '``restore`` refused every snapshot of a cluster that had been restored before, with ``etcd.db is damaged: 1``. Those snapshots are intact, and are
    now restored.'
