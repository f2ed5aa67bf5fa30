---
minor_changes:
  - >-
    ``site`` exempts containerd, the kubelet, HAProxy, keepalived and the collection's own daemons from needrestart, and their packages from
    unattended-upgrades. HAProxy and keepalived therefore no longer get unattended security updates. Install those with ``reboot -e reboot_update=yes``, and
    yourself on proxies that are not nodes. See ``docs/operations/system-updates.md``.
  - "``verify`` warns of a daemon that runs with a replaced library or program, and ``reboot`` reboots such a node."
  - >-
    ``site``, ``upgrade`` and ``reboot`` renew the keys of the repositories of Kubernetes and containerd from 30 days before they expire, and ``verify`` warns
    of such a key.
  - The roles no longer need ``python3-apt``.
bugfixes:
  - Holding a package and fetching package lists wait for another package manager. The wait for DNF has a timeout. The error names the holder of the lock.
  - "``reboot -e reboot_update=yes`` and ``upgrade`` fetch the package lists before a node is drained, so a repository that fails leaves all nodes in service."
