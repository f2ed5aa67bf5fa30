---
bugfixes:
  - Procedures no longer stop at one closed TLS handshake of a component that has just restarted, or at one failed request to etcd, HAProxy or the container
    runtime.
  - Drains, admission checks, pod restarts and the rewrite of Secrets repeat a request that a starting or busy API server refuses.
