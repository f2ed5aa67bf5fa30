---
bugfixes:
  - >-
    An unchanged ``site`` no longer restarts containerd, the kubelet or the proxies because systemd has a pending ``daemon-reload``, which systemd 255 and later
    report for all units after any unit was enabled without a reload. Nor does it restart or reload the proxies after a system update has replaced Python,
    HAProxy or keepalived.
