---
major_changes:
  - >-
    ``cluster_security_profile: hardened`` gives a new cluster, or by ``reconfigure.yml`` an existing one, an audit log, Pod Security, anonymous requests for
    health checks and joins alone, TLS 1.2 with modern ciphers, and more. ``docs/configuration/security.md`` lists it, with every secret and what an attacker can do.
minor_changes:
  - The new input ``cluster_statistics_certificate`` puts HAProxy's statistics page behind TLS.
  - >-
    The new inputs ``cluster_audit_log``, ``cluster_audit_policy``, ``cluster_authentication_config`` (OIDC), ``cluster_authorization_config`` and
    ``cluster_admission_config`` have the fields of upstream's documents.
  - reconfigure.yml - names the files of control planes that it writes, and does not restart an API server for a file that it reads while it runs.
  - kubeadm_init, kubeadm_join - only root can read the files that kubeadm writes for the kubelet.
bugfixes:
  - >-
    haproxy, containerd - passwords and keys of HAProxy's statistics page, of its checks and of registries are no longer in the journal of the machines.
  - >-
    cluster_kubeadm_config - the values of ``extraEnvs`` are no longer in the journal of the machines, nor in any output of Ansible, ``--diff`` and ``-vvvv``
    included.
