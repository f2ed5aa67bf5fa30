---
bugfixes:
  - renew_certificates - no longer says that no certificate is due when it renews nothing because no API server is ready.
  - site - no longer fails in a playbook that has imported ``verify`` before it.
