---
major_changes:
  - >-
    The playbooks work on kubeadm clusters that were built by other means, with programs outside packages, another ``certificatesDir``, any pod network, and
    no kube-proxy. See ``docs/configuration/existing-clusters.md``.
minor_changes:
  - The endpoint type ``none`` describes an existing cluster without ``controlPlaneEndpoint``. An existing endpoint may be an IP address, or have no port.
  - The new input ``cluster_kubeadm_defaults`` keeps kubeadm's defaults where the collection has its own.
  - The new host input ``cluster_container_runtime`` leaves a host's own runtime alone, such as CRI-O.
  - drill - measures a keepalived and HAProxy that someone else runs as services on the nodes.
  - kubernetes role - the new variables ``kubernetes_existing`` and ``kubernetes_cri_socket`` support programs and runtimes that someone else has installed.
  - node_info - returns ``programs``, ``cri_socket``, ``certificates_dir``, and how the kubelet is started.
  - The refusal of an unsupported Kubernetes version says what to do with a cluster that has it.
