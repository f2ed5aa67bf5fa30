# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of kubeadm_init and kubeadm_join that each set one field of a kubeadm document."""

from __future__ import annotations


class ModuleDocFragment:
    """The options of a node, and those that only kubeadm_init has."""

    DOCUMENTATION = r"""
notes:
  - Simple options and kubeadm documents can be combined. If both set a field or a flag, to different values, the module fails before it changes anything.
options:
  advertise_address:
    description: >-
      The address at which other control planes reach this node's API server and etcd member. If empty, kubeadm uses that of the default route. Sets
      C(localAPIEndpoint.advertiseAddress).
    type: str
  bind_port:
    description: The port of this node's API server. If not set, 6443. Sets C(localAPIEndpoint.bindPort).
    type: int
  node_name:
    description: The name of the Node object. If empty, kubeadm uses the host name. Sets C(nodeRegistration.name).
    type: str
  node_addresses:
    description: The addresses that the kubelet reports, at most one per IP family. If empty, the kubelet chooses. Sets the flag C(node-ip).
    type: list
    elements: str
  kubelet_extra_args:
    description: Additional flags of this node's kubelet. Sets C(nodeRegistration.kubeletExtraArgs).
    type: list
    elements: dict
    suboptions:
      name: {type: str, required: true, description: The flag without its leading dashes.}
      value: {type: str, required: true, description: Its value.}
  ignore_preflight_errors:
    description: Preflight checks whose errors kubeadm reports as warnings, such as V(Swap). Sets C(nodeRegistration.ignorePreflightErrors).
    type: list
    elements: str
  cri_socket:
    description: >-
      The socket of the container runtime. If not set, V(unix:///run/containerd/containerd.sock); if empty, kubeadm detects it. Sets
      C(nodeRegistration.criSocket).
    type: str
  timeouts:
    description: kubeadm's timeouts, such as C(kubeletHealthCheck). Sets C(timeouts).
    type: dict
"""

    INIT = r"""
options:
  kubernetes_version:
    description: The exact Kubernetes version, such as V(1.37.2). Required, here or in the ClusterConfiguration. Sets C(kubernetesVersion).
    type: str
  endpoint:
    description: The host and port at which all nodes reach the control plane. Required, here or in the ClusterConfiguration. Sets C(controlPlaneEndpoint).
    type: str
  cluster_name:
    description: The name of the cluster in kubeconfig files. If not set, V(kubernetes). Sets C(clusterName).
    type: str
  dns_domain:
    description: The DNS domain of Services. If not set, V(cluster.local). Sets C(networking.dnsDomain).
    type: str
  pod_subnets:
    description: The pod subnets, at most one per IP family. Sets C(networking.podSubnet).
    type: list
    elements: str
  service_subnets:
    description: The Service subnets, at most one per IP family. If not set, V(10.96.0.0/12). Sets C(networking.serviceSubnet).
    type: list
    elements: str
  cert_sans:
    description: Additional names and addresses in the API servers' certificates. kubeadm adds the endpoint and each node's own. Sets C(apiServer.certSANs).
    type: list
    elements: str
  image_repository:
    description: The registry of the control plane's images. If empty, kubeadm's default. Sets C(imageRepository).
    type: str
  shutdown_delay:
    description: >-
      How long a stopping API server keeps serving while C(/readyz) fails, so that load balancers stop using it first. If not set, V(5s) unless a
      ClusterConfiguration is given; if empty, no delay. Sets the flag C(shutdown-delay-duration).
    type: str
  api_server_extra_args:
    description: Additional flags of the API servers. Sets C(apiServer.extraArgs).
    type: list
    elements: dict
    suboptions: &flag
      name: {type: str, required: true, description: The flag without its leading dashes.}
      value: {type: str, required: true, description: Its value.}
  controller_manager_extra_args:
    description: Additional flags of the controller managers. Sets C(controllerManager.extraArgs).
    type: list
    elements: dict
    suboptions: *flag
  scheduler_extra_args:
    description: Additional flags of the schedulers. Sets C(scheduler.extraArgs).
    type: list
    elements: dict
    suboptions: *flag
  etcd_extra_args:
    description: Additional flags of the etcd members. Sets C(etcd.local.extraArgs).
    type: list
    elements: dict
    suboptions: *flag
  kubelet_config:
    description: Fields of the KubeletConfiguration of all nodes.
    type: dict
  kube_proxy_config:
    description: Fields of the KubeProxyConfiguration.
    type: dict
"""
