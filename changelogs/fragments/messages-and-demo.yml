---
bugfixes:
  - result_file callback - with ansible-core 2.22, the file hides the values that Ansible hides in the terminal, such as those of a vault.
  - Commands in messages have the run's inventory and options also in a playbook of your own, and where they advise ``reconfigure``.
  - The demo's ``make clean`` puts back the kernel settings that its nodes have changed on its host.
minor_changes:
  - upgrade - the plan warns that requests can fail if the load balancer checks ``/readyz``, and names ``cluster_balancer_check``.
