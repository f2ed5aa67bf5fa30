---
minor_changes:
  - On Enterprise Linux, ``reboot`` and ``status`` know that a reboot is required without the package ``dnf-utils``.
  - >-
    ``site`` excludes the cluster's daemons from dnf-automatic by a line in ``/etc/dnf/automatic.conf``, which a reset removes. Your own exclusions stay.
    Update HAProxy and keepalived with ``reboot -e reboot_update=yes``.
