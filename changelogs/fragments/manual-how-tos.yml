---
minor_changes:
  - manual - new pages explain how to shut down and start a cluster, give a colleague a kubeconfig, and run the playbooks from AWX or ansible-runner.
  - manual - the site shows whole commands and readable tables on a phone.
