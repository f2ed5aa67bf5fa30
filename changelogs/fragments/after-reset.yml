bugfixes:
  - >-
    With ``cluster_metrics_networks``, a ``restore`` over a running cluster, or a ``site`` that repeats an unfinished init or join, could fail with
    "Port 10257 is in use" or "Port 10259 is in use". Both playbooks now wait until the metrics exporter has released these ports.
  - >-
    If the container runtime was down or slow, pods kept running after ``reset``, ``remove_node`` and every other reset of a node, because
    ``kubeadm reset`` treats that as a warning. Their processes are now killed before etcd's data are moved or deleted, and the run fails if one survives.
