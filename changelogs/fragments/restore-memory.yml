---
bugfixes:
  - With ansible-core 2.22, a ``restore`` from an archive needed about three times the archive's size in memory on the controller. The controller now holds
    one part of the database at a time.
