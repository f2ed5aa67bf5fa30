---
bugfixes:
  - After an update of etcd, a trial or ``change_endpoint``, static pod manifests no longer count as edited by hand, which caused a warning and a backup.
  - adopt - the inventory also has the empty groups, so that later runs do not warn of an unmatched host pattern.
  - The first run on a host that installs from packages no longer warns that ``remote_tmp`` did not exist. Nor does ``repair``.
  - After a run was killed while a control plane's etcd restarted, the next run no longer stops with a false report of a changed answer to the kubelet.
  - repair - after such a killed run, the API server's certificate is no longer reported as invalid for another control plane's address.
  - Your own line for the endpoint's name in ``/etc/hosts`` no longer makes every ``site`` report a correction. A repeated line no longer fails ``verify``.
  - In the report of a procedure, the row ``before, between, after`` no longer has a wrong or negative duration when a visit was measured only in part.
  - calico - with ansible-core 2.22, the filter ``quorum.kubeadm.calico_manifest`` no longer causes two deprecation warnings.
