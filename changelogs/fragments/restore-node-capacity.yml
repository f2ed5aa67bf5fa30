---
bugfixes:
  - A ``restore`` on a machine with a new ``cluster_provider_id`` could fail with the control plane down, because the Node was created again without its
    capacity, and the kubelet rejected its pods. The Node now keeps the snapshot's capacity until the kubelet reports its own.
