---
minor_changes:
  - On Enterprise Linux, ``reboot`` and ``status`` know that a reboot is required without the package ``dnf-utils``.
  - >-
    ``site`` excludes the cluster's daemons from dnf-automatic by a line in ``/etc/dnf/automatic.conf``, which a reset removes. Your own exclusions stay.
    Update HAProxy and keepalived with ``reboot -e reboot_update=yes``.
  - The playbooks ``apply`` and ``site`` wait up to three minutes for SSH on new machines. An unreachable node of the cluster is still reported at once.
breaking_changes:
  - >-
    The playbook ``reboot`` also updates and reboots proxies that are not nodes, one at a time, while another proxy serves the virtual IP.
    To leave them out, add ``--limit 'all:!NAME'`` with their names.
