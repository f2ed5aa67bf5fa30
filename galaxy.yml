---
namespace: quorum
name: kubeadm
version: 0.24.0
readme: README.md
authors:
  - Quorum contributors
description: Build and maintain highly available Kubernetes clusters with kubeadm, behind a virtual IP, a cloud load balancer, or a proxy on every node.
license:
  - GPL-3.0-or-later
tags: [infrastructure, kubernetes, kubeadm, ha, keepalived, haproxy, calico, cluster]
dependencies: {}
repository: https://github.com/quorum/kubeadm
documentation: https://github.com/quorum/kubeadm/tree/main/docs
homepage: https://github.com/quorum/kubeadm
issues: https://github.com/quorum/kubeadm/issues
# build_ignore has no exceptions, and `manifest`, which has, needs distlib, which ansible-core does not bring. A pattern is compared with a path below
# this directory, its * and ? also match a slash, and a directory that it matches is left out with all that is in it.
build_ignore:
  # Of the names in this directory: those that do not begin as one that is shipped (CHANGELOG.rst, LICENSE, README.md, changelogs, docs, inventories,
  # meta, playbooks, plugins, roles). That leaves out the tests, the lab, virtual environments, kubeconfigs, and whatever a user puts here.
  - "[!CLRcdimpr]*"
  - "C[!H]*"
  - "L[!I]*"
  - "R[!E]*"
  - "c[!h]*"
  - "ch[!a]*"
  - "d[!o]*"
  - "do[!c]*"
  - "doc[!s]*"
  - "docs[!/]*"
  - "i[!n]*"
  - "in[!v]*"
  - "inventory*"
  - "inventories[!/]*"
  - "m[!e]*"
  - "me[!t]*"
  - "meta[!/]*"
  - "p[!l]*"
  - "pl[!au]*"
  - "playbook[!s]*"
  - "playbooks[!/]*"
  - "plugins[!/]*"
  - "r[!o]*"
  - "ro[!l]*"
  - "roles[!/]*"
  # Of inventories: every name but aws, cloud and onprem, since a copy of them has a user's hosts and vault in it.
  - "inventories/[!aco]*"
  - "inventories/a[!w]*"
  - "inventories/aw[!s]*"
  - "inventories/aws[!/]*"
  - "inventories/c[!l]*"
  - "inventories/cl[!o]*"
  - "inventories/clo[!u]*"
  - "inventories/clou[!d]*"
  - "inventories/cloud[!/]*"
  - "inventories/o[!n]*"
  - "inventories/on[!p]*"
  - "inventories/onp[!r]*"
  - "inventories/onpr[!e]*"
  - "inventories/onpre[!m]*"
  - "inventories/onprem[!/]*"
  - "inventories/?"
  - "inventories/??"
  - "inventories/[!a]??"
  - "inventories/????"
  - "inventories/onpre"
  # What OpenTofu and its user write into the example.
  - "inventories/aws/*.tfstate*"
  - "inventories/aws/*.tfvars*"
  - "inventories/aws/*plan*"
  - "inventories/aws/inventory/[!g]*"
  # They are in changelog.yaml when something is released.
  - changelogs/fragments
  # Anywhere: what Ansible reads as a user's variables, and what editors leave behind.
  - "inventories/*/host_vars"
  - "playbooks/*_vars"
  - "*/.*"
  - "*~"
  - "*.orig"
  - "*.rej"
