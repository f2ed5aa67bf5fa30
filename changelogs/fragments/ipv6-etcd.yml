---
bugfixes:
  - >-
    On control planes with an IPv6 address, the health reporter, the snapshot timer and the drill connected to etcd at ``127.0.0.1``, where it does not
    listen. The next run of ``site`` replaces the reporter and the timer's program on all control planes.
