---
minor_changes:
  - upgrade - from 1.36 to 1.37 is one command. The run raises etcd to 3.6.11 first, one member at a time, with the tag ``3.6.11-0`` or the image in the bundle.
    An ``imageTag`` in the inventory and a ``reconfigure`` are no longer needed, and still work.
  - kubeadm_images - the new option ``images`` pulls named images instead of those that kubeadm lists.
