---
minor_changes:
  - >-
    Every playbook that signs certificates checks their names against the name constraints of the CAs on the hosts, also if the inventory does not name these
    CAs. A new certificate for a running component is verified before it is installed.
  - repair - replaces a certificate that breaks its CA's name constraints, has a wrong extended key usage, lacks a name that clients use, or is not valid yet.
bugfixes:
  - repair - before the last stage of a rotation, the old CA signs an API server's certificate, so that older kubeconfigs keep working.
  - rotate_ca, repair - keep the port of an endpoint that ``keep_old_endpoint`` has kept, in HAProxy and in the firewall.
  - rotate_ca - continues after ``remove_node`` has taken a lost machine out, and both name the next command.
security_fixes:
  - remove_node, reset - delete the cluster's keys and kubeconfigs from the host's backups, such as the ``super-admin.conf`` that a rotation leaves there.
