---
minor_changes:
  - The default of ``cluster_calico_version`` and of the role ``calico`` is 3.32.1, whose published manifest has been applied, instead of 3.33.0. A cluster that
    has a later release than the default keeps it. ``upgrade`` accepts Calico 3.32 with Kubernetes 1.37.
