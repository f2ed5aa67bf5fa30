---
minor_changes:
  - >-
    The example inventories and the demo set the inputs for a lost machine in the new file ``group_vars/all/availability.yml``. If you manage a cluster with
    ``inventories/onprem`` or ``inventories/cloud`` of a clone instead of a copy, delete that file to keep the cluster as it is, or run ``reconfigure``.
