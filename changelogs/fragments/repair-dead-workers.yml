---
minor_changes:
  - repair - frees the StatefulSets' pods and the volumes of a dead worker that is named in ``-e repair_is_off``, or in ``-e repair_power_off``, which first
    runs ``repair_power_off_command``. A later run removes the out-of-service taint when the machine is back.
