---
minor_changes:
  - The lab says at once if its host cannot run it, and what to do instead.
  - The lab and ``make_bundle.py`` take mirrors of files and registries from ``QUORUM_MIRRORS``.
bugfixes:
  - "``make demo`` and ``make test`` use the same pod network and etcd whether Kubernetes is downloaded or compiled. ``make test`` failed with a download."
  - "``make_bundle.py`` refuses a ``calico.yaml`` that was cut off, ends a stalled pull, and reads the images of a Docker with containerd's image store."
