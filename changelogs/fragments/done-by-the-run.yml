---
minor_changes:
  - The input ``cluster_calico_mtu``, the role variable ``calico_mtu`` and the option ``mtu`` of ``calico_manifest`` set Calico's MTU, and restart calico-node.
  - "``monitoring`` renews its token after a rotation of the service account key, and ``rotate_ca`` no longer waits for you to do it."
  - "``apply`` and ``site`` upload an archive when uploads are set up or changed, or if the last one failed. They warn with the cause if that fails."
  - >-
    The budget for a lost node sets kube-proxy's ``minSyncPeriod`` to 100 ms, except with IPVS. It also shortens the kubelets' heartbeat timeout if a host has
    its own Lease duration. ``apply`` changes both on an existing cluster.
  - "``apply`` refuses a version whose trial was rolled back. ``upgrade`` still installs it."
  - Without ``cluster_calico_version``, ``apply`` raises Calico to 3.33.0 before an upgrade to Kubernetes 1.38.
  - "``verify`` and ``repair`` advise ``apply`` instead of ``site``, except during a trial and after an unfinished procedure."
bugfixes:
  - upgrade - if Calico was too old for a trial, following the advice would have upgraded the cluster without one.
