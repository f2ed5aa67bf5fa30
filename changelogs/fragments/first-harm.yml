---
minor_changes:
  - Every procedure that restarts an API server, and the renewal timer, compare its answers to ``admin.conf``, a kubelet and pods before and after the change.
    A difference stops the run at that node. ``reconfigure`` tries new settings in a second process first; ``-e ignore_changed_answers=yes`` goes on regardless.
  - The measuring clients are read after each visit. Wrong answers, a lost write, or more failures than the visit explains stop the run before the next node.
  - reconfigure - a new ``service-account-issuer`` is introduced in two steps, and removing the issuer that signs is refused.
bugfixes:
  - A row of the report with failed requests no longer has the mark of a success, and a run that has lost a write fails.
  - When a procedure moves the VIP, idle connections are reset. Watches stalled for up to 30 seconds, during which kube-proxy sent pods to the API server that
    was being restarted.
  - reconfigure, renew_certificates, etcd_defragment - the VIP stays where it is, since HAProxy keeps running. Each move reset the requests in flight. If one
    of them was interrupted with an earlier release, run ``site`` after you have completed it, to start keepalived again.
