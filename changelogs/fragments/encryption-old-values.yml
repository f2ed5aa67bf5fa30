---
security_fixes:
  - rotate_encryption_key - erases the values that were plain, or under an earlier key, from the history, the free pages and the WAL of every etcd member, and
    so from new snapshots. It names the older copies, and says that an external etcd keeps them. If an earlier release has encrypted your cluster or rotated
    its key, run the playbook once more, which finds what is left.
  - The nftables rules of ``cluster_firewall`` and of the forwarded addresses return within a second after ``nft flush ruleset``, and after
    ``nftables.service`` has started or stopped. Run ``site`` to get this. To do without the rules, stop ``quorum-kubeadm-firewall.service``.
breaking_changes:
  - rotate_encryption_key - ends by taking each control plane and etcd host out of service in turn, without a drain or restart. Your hooks therefore run, and
    gates are checked after each host. ``--limit`` must include the dedicated etcd hosts.
  - upgrade - refuses, where it only warned, if pods would not start again, or if the workloads cannot be listed. That concerns ``gitRepo`` volumes, static pods
    that refer to API objects, ambiguous addresses in ``hostAliases`` and ``dnsConfig``, and volumes that pods with different SELinux labels share. Change the
    objects that it names first.
  - upgrade - refuses a new minor version while ``etcd.local.imageTag`` keeps etcd behind the release that kubeadm would install. Delete the tag.
bugfixes:
  - With ``cluster_security_profile=hardened``, your own ``PodSecurity`` configuration keeps the exemption of Calico's namespaces, which ``reconfigure`` adds
    where it is missing. A configuration in ``cluster_files`` that does not exempt ``kube-system`` is refused, like one in ``cluster_admission_config``.
