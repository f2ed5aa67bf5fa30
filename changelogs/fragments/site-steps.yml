---
minor_changes:
  - site - ``playbooks/site.yml`` is a list of seven steps, each in one file that names its roles. All machines are prepared before the endpoint is set up, and
    the pod network is installed after the nodes have joined. A failed join ends the run before that.
