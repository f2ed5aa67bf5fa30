---
bugfixes:
  - >-
    ``upgrade``, ``reconfigure``, ``renew_certificates`` and ``reboot`` with updates could stop a member of etcd although another one had failed since the
    node's drain, which cost the quorum. They now check again just before the member stops.
  - A run that loses a host, or fails outside the visit of a node, now says how to continue.
  - Commands on the hosts that had no timeout, such as an import of images into a containerd that hangs, now end after an hour.
