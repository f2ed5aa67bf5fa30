---
bugfixes:
  - restore, renew_certificates - a dead or unreachable admission webhook, or a policy that denies, no longer stops a restore or the renewal of expired
    certificates. Their requests are exempt by a temporary match condition, and the run names the rules. If a restore has stopped on such an error, run it
    again.
  - restore - settings made by hand in containerd's ``config.toml`` no longer refuse the run; containerd is left as it is on such hosts.
  - restore, remove_node, site - a finalizer on a Node no longer ends the run with a timeout. ``restore`` puts it back on the Node that joins again. When a
    node is removed or replaced, finalizers are removed after 60 seconds, and named.
