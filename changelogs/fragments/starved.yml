---
bugfixes:
  - haproxy - a control plane that is starved of processor time keeps its connections. Its etcd member or API server was taken for stopped after a few
    seconds without an answer. Run ``site`` to update the health reporters and the proxies.
  - haproxy - a failing check of a KMS plugin or of ``--etcd-servers-overrides`` closes the connections of an API server only after 30 seconds, since these
    checks also time out under load.
minor_changes:
  - drill - the new overload fault ``control_plane_starved`` limits the processor time of a whole control plane, etcd included.
