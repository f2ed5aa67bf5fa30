---
bugfixes:
  - restore, site - a node that is reset to join again keeps the registry logins, credential providers and seccomp profiles in ``/var/lib/kubelet``.
    ``remove_node`` and ``reset`` keep a copy.
