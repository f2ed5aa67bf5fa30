---
minor_changes:
  - repair - replaces manifests, certificates, keys and kubeconfigs that are missing, damaged or expired. Shared keys are copied from a peer.
bugfixes:
  - node_info - a damaged CA certificate, manifest, kubeconfig or kubelet configuration no longer makes the module fail on a member.
  - site - a member that has lost a manifest or its ``kubelet.conf`` is no longer taken for a worker, or for an unfinished node that has to be reset.
