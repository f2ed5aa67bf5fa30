---
bugfixes:
  - Python code written for 0.1.0 works again. All of its ``module_utils`` can be imported in a module on a node, and functions and classes take their original
    arguments.
  - The playbooks ``drift.preserve``, ``upgrade_tasks.one_version`` and ``reconfigure_tasks.one_step`` can be imported by these names again.
  - containerd, haproxy, keepalived - the handlers of 0.1.0 can be notified again.
  - kubeadm_init, control_plane_join, worker_join - the default variables of 0.1.0, such as ``kubeadm_init_bind_port``, are defined again. So are the task file
    ``fetch`` and its result ``kubeadm_init_admin``.
