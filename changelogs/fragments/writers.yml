---
security_fixes:
  - >-
    kubeadm_init, kubeadm_join - a user who owns the directory of ``kubeconfig`` could make root overwrite another file, by a symbolic link. Links in that
    directory are no longer followed. If the directory is itself a user's link, it must lead to a directory of that user.
    The playbooks write only below ``/root``.
  - Configuration files, programs, backups, snapshots and uploaded archives are no longer written through a symbolic link at their temporary name.
bugfixes:
  - The content of the records of unfinished steps and of the keys that ``restore`` sets aside is synced to the disk.
  - restore - the copies of the files in ``/etc/kubernetes`` keep their owners.
