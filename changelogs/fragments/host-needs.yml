---
bugfixes:
  - >-
    ``site`` loads the kernel modules of kube-proxy's mode and of Calico's encapsulation, now and at boot, unless ``cluster_kernel_modules`` is empty.
    Without ``nf_conntrack``, kube-proxy crashed on minimal systems.
  - >-
    ``site`` installs ``iptables`` on new nodes, also with a bundle, and ``kernel-modules-extra`` on EL 10. A host that cannot get a package of its
    distribution is reported before any change.
  - >-
    node - raises ``fs.inotify.max_user_instances`` to 8192 and ``fs.inotify.max_user_watches`` to 524288, and never lowers them. Nodes with cgroup v2 ran
    out of inotify instances at some 60 pods.
  - node - swap no longer returns at boot through ``zram-config`` or a swap unit that another target than ``swap.target`` wants.
