---
major_changes:
  - >-
    The new playbook ``quorum.kubeadm.change_endpoint`` moves a running cluster to another endpoint type, name, address or port, also from no endpoint and from
    a guide's keepalived and HAProxy.
minor_changes:
  - haproxy role - the new variable ``haproxy_further_binds`` serves the API on further addresses and ports.
  - measured role - the new variable ``measured_restart`` replaces a running probe, and ``drill_probe`` has the option ``restart`` for it.
  - node_info - an API server that has loaded its new serving certificate no longer counts as outdated.
bugfixes:
  - measured role - a probe that is resumed after a reboot uses ``measured_readyz`` too.
