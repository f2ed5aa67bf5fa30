---
minor_changes:
  - The manual lists every path that the collection leaves on a host, with its purpose, its bound and what removes it (``docs/reference/stored-files.md``).
  - node_reset - returns ``software_files``, the paths that the role removes with ``node_reset_packages``.
bugfixes:
  - remove_node, reset - remove the renewal timer's mark that keeps an API server out of HAProxy, and the lock and pending restarts of a killed ``repair``.
    They still applied to a host that joined again without a reboot.
  - remove_node, reset - remove the collection's settings of systemd-networkd, the time stamps of its timers, and the metrics file of scheduled snapshots.
security_fixes:
  - remove_node, reset - remove the temporary copies of root's kubeconfig and of HAProxy's configuration that a killed run has left.
