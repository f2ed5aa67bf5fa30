---
breaking_changes:
  - >-
    The controller needs Python 3.15 and ansible-core 2.22, and a run with an older one is refused at its start. ``uv tool install --python 3.15 ansible-core``
    installs both. Hosts still need only Python 3.9.
  - >-
    Internal interfaces can now change in any release. The Python import paths
    of earlier releases and the playbooks ``drift.preserve``, ``upgrade_tasks.one_version`` and ``reconfigure_tasks.one_step`` are gone. Use the playbooks,
    roles and plugins of ``docs/reference/interfaces.md``. Files on hosts, archives, bundles and the drill's rounds open as before.
  - >-
    drill - each fault and figure has one name. Write ``active_router_*`` for the faults ``holder_*``, and ``advertisement`` for the timing ``advert``.
    In results, read ``active_router``, ``watch_stalled`` and ``writes_stalled`` for ``holder``, ``deaf`` and ``stalled``.
  - >-
    balancer_test - the modules ``balancer_listener``, ``balancer_probe`` and ``balancer_watch``, which the role's README named, are internal and no longer
    in the reference, which now lists only what you can rely on. Call the role instead.
  - node_info - the option ``ports`` had no effect, and is gone. Leave it out; the process of every listening port is returned.
  - >-
    kubeadm_init - the role no longer registers ``kubeadm_init_admin``, so the administrator's key stays out of the play's variables. Set
    ``kubeadm_init_fetch_kubeconfig_to``, and read that file.
  - >-
    Manifests, patches, own CAs and age identities must be UTF-8, with or without a byte-order mark, and PEM must not have ``\n`` in place of line ends.
    Every text file of an inventory must be UTF-8, and only a ``.yml``, ``.yaml`` or ``.json`` file may have the mark.
    The refusal names the file: save it as UTF-8 without the mark.
