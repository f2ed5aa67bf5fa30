---
bugfixes:
  - Repeated restarts of etcd or a control plane component, as in the stages of ``rotate_ca``, kept it down for up to five minutes, because the kubelet counted
    them as crashes. The kubelet is now restarted first, which resets its back-off.
