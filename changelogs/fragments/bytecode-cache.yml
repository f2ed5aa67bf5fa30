---
minor_changes:
  - The new input ``cluster_bytecode_cache`` turns off the cache in ``/run/quorum.kubeadm.bytecode``, for all hosts or for some.
bugfixes:
  - Check mode, ``adopt`` and ``verify`` no longer write the bytecode cache on hosts.
