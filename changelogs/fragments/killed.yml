---
minor_changes:
  - interrupted_packages - new module that completes packages whose installation was killed.
  - node_info - returns whether dpkg has not come to its end, and with ``etcd_revision`` the revision of etcd's data.
bugfixes:
  - >-
    restore - when a restore was killed late and no API server was ready at the next run, that run restored the snapshot again, and what had been written since
    was lost. It is refused now.
  - >-
    restore - a run that followed one which was killed just after the API server had become ready restored the snapshot again, and what had been written since
    was lost. It goes on now. Where the cluster is restored already, it also says that it does not restore the snapshot that is named.
  - restore - a copy of the data of an etcd that wrote meanwhile, and gave no snapshot, could be damaged. It is refused now.
  - >-
    When a run was killed while apt installed a package, or the machine lost its power, the next run failed with "dpkg was interrupted". It now completes such
    packages first.
  - >-
    remove_node - when a connection to another control plane broke while the member of the one that leaves was taken out of etcd, its data was deleted all the
    same, and etcd went on counting on it.
  - >-
    reconfigure, remove_node - a visit ends where a connection breaks. Such a run could end well although the cluster had not been told of the change.
  - >-
    A run that was killed after its last visit left the clients at work that measure what a procedure costs, for twelve hours. The next run ends them.
  - >-
    etcd_snapshot - a snapshot waits for one that an earlier run has left at work on the same host. It took away what the other one needed, and both failed.
  - >-
    etcd_snapshot, etcd_snapshots - a snapshot is refused that would take the last room of a disk. Large databases and many snapshots could fill that of etcd
    itself, which then ends.
  - kubeadm_restore - asks for room on the disk before a snapshot is brought to a node. A full disk ended the restore, or the etcd that was still at work.
  - >-
    A run that began while etcd elected a leader could be refused, since no API server was ready. Such an API server is now given the time of an election also
    when it does not answer within two seconds.
  - >-
    Behind a load balancer, the API server of a killed join counted as a stranger, and ended the run that would have repeated the join.
  - >-
    A second restore began at revisions of etcd that kubelets had seen already, so that their watches missed changes.
  - >-
    A reconfiguration went on with the old files of a node if the connection broke while it wrote the new ones.
  - >-
    interrupted_packages - completes a package of the roles that a killed apt has unpacked and not configured. Its role took it for installed.
  - >-
    A snapshot that went on after its run was killed could remove the files of the next run.
  - >-
    An upgrade went on without its snapshot of etcd, or with old patches, if the connection broke while they were written.
  - >-
    A restore onto a control plane with a new name began again if it was killed while kubeadm waited for the API server, and lost what had been
    written since.
  - >-
    A restore that was killed right after it took the Lease left the snapshot and the keys in ``/var/lib/quorum.kubeadm/restoring``.
  - >-
    A removal that was killed after the machine was cleaned left the Node behind if its name was not that of the inventory.
  - >-
    etcd_snapshots - a complete snapshot no longer counts as failed when etcd answers late to the release of the lock.
  - >-
    A component that had ended twice could count as ending again and again at the moment of its third start.
