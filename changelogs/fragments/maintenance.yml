bugfixes:
  - Procedures wait until the DaemonSet pods of a node that were ready before are ready again, before they continue with the next node. With Calico,
    ``reboot`` moved pods to a node whose routes were not programmed yet, and requests to their Services failed.
  - Procedures and the drill no longer fail when the namespace of their probes is not deleted within a minute. They revoke the probes' credentials and warn.
