---
major_changes:
  - A new cluster encrypts its Secrets with a generated key, which is kept on the control planes and in every archive. An existing cluster gets one from
    ``reconfigure`` and then ``rotate_encryption_key``. ``cluster_encryption_provider=identity`` turns this off.
minor_changes:
  - rotate_encryption_key - generates a new key in each run, unless the inventory has keys.
  - restore - takes the encryption keys from the archive or the control planes, which now keep retired keys. A rotation copies all of
    ``cluster_encryption_keys`` there, and names the keys that may then leave the inventory.
  - The profile ``hardened`` needs no ``cluster_encryption_keys``.
breaking_changes:
  - reconfigure - restarts the API servers of an unencrypted cluster once, to prepare its encryption. Write ``cluster_encryption_provider=identity`` to keep
    it as it is. Keep that input in the inventory of a cluster whose encryption you have turned off.
