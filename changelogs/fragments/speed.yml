---
release_summary: Runs need less CPU time and memory on the controller, above all in large clusters.
minor_changes:
  - site - the roles are evaluated once for all workers that are alike. Each host is still compared in every run.
  - site - the workers of a new cluster are prepared while the endpoint and the first control plane start. If a worker fails, the first control plane may
    therefore be initialised already; repeat the run.
  - upgrade, reconfigure - a node is out of service for fewer tasks.
  - kubernetes - the entry point ``prepare`` also installs a bundle's crictl.
  - The shipped ``ansible.cfg`` sets ``internal_poll_interval = 0.01``. Add it to a configuration of your own to save CPU time on the controller.
bugfixes:
  - With ``cluster_endpoint_type`` ``node_local``, the size of the plan grew with the square of the number of nodes.
