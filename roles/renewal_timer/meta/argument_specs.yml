---
argument_specs:
  main:
    short_description: Renew a host's certificates on a schedule
    version_added: 0.19.0
    description:
      - Installs a systemd timer on a control plane, an etcd host or a worker that renews its certificates when they are due.
      - Control planes and etcd hosts take turns, and restart their components only while the others are healthy.
    options:
      renewal_timer_schedule:
        description: When a renewal may begin, as a systemd calendar expression; see systemd.time(7). Empty removes the timer.
        type: str
        default: daily
      renewal_timer_cluster_configuration:
        description: kubeadm's ClusterConfiguration. Only certificateValidityPeriod, encryptionAlgorithm and the API server's flag etcd-prefix are used.
        type: dict
        default: {}
      renewal_timer_balancer:
        description: >-
          On a control plane, a load balancer that asks its health reporter, and that it leaves before a restart: its C(host) and C(port), C(observed) if
          that is to depend on whether the reporter is asked, and the
          seconds to C(wait) for it. Empty for none.
        type: dict
        default: {}
        version_added: 0.22.0
