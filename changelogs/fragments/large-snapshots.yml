---
minor_changes:
  - snapshots - all snapshots are read from etcd by gRPC, which needs a fraction of the CPU time of its JSON gateway. The next ``site`` updates the programs
    of scheduled snapshots and uploads.
bugfixes:
  - restore - an uploaded archive is decrypted in Ansible's local temporary directory unless ``TMPDIR`` is set, and no longer in ``/tmp``, which may be small
    or in memory. A full disk is no longer reported as a damaged archive.
