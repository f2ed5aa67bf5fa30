#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeat phases of kubeadm init in a running cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _kubeadm_phases
short_description: Internal. Repeat phases of kubeadm init in a running cluster
author: Quorum contributors (@quorum)
description: Uses the Kubernetes version of the node's kubeadm. A task names one step.
options:
  kubeadm_upload:
    description: Update kubeadm's ConfigMaps and addons in a running cluster.
    type: dict
    suboptions:
      parts:
        description: >-
          What to write. V(coredns) and V(kube-proxy) are the addons. Edits of their objects are kept, except of images, of kube-proxy's configuration and of
          fields that a kubeadm patch sets.
        type: list
        elements: str
        choices: [kubeadm-config, kubelet-config, kube-proxy, coredns]
        default: []
      cluster_configuration:
        description: Fields of kubeadm's ClusterConfiguration (v1beta4).
        type: dict
        default: {}
      init_configuration:
        description: Fields of kubeadm's InitConfiguration (v1beta4) for this node, C(nodeRegistration) and C(localAPIEndpoint). C(skipPhases) does not count.
        type: dict
        default: {}
      kubelet_configuration:
        description: Fields of the KubeletConfiguration that all nodes of the cluster share.
        type: dict
        default: {}
      kube_proxy_configuration:
        description: Fields of the KubeProxyConfiguration.
        type: dict
        default: {}
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 300
  node_registration:
    description: Register a node again after its Node object was deleted.
    type: dict
    suboptions:
      configuration:
        description: Fields of kubeadm's InitConfiguration. Of these, C(nodeRegistration.taints) counts, the taints of a control plane, and those flags.
        type: dict
        default: {}
  user_access:
    description: Bind a ClusterRole to a user, and return a C(kubeconfig) for that user. The task needs C(no_log).
    type: dict
    suboptions:
      name:
        description: The user's name.
        type: str
        required: true
      groups:
        description: The groups in the certificate.
        type: list
        elements: str
        default: []
      role:
        description: A ClusterRole that exists. It replaces the one that an earlier run has bound to this user.
        type: str
        required: true
      days:
        description: How long the certificate is valid.
        type: int
        required: true
      issue:
        description: Whether a kubeconfig is made. In check mode none is.
        type: bool
        default: true
      cluster_configuration:
        description: Fields of kubeadm's ClusterConfiguration (v1beta4).
        type: dict
        default: {}
      init_configuration:
        description: Fields of kubeadm's InitConfiguration (v1beta4) for this node.
        type: dict
        default: {}
"""

EXAMPLES = r"""
# See playbooks/site_join.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_upload, node_registration, user_access


def main() -> None:
    """Entry point."""
    run_step(SilentModule, kubeadm_upload=kubeadm_upload.STEP, node_registration=node_registration.STEP, user_access=user_access.STEP)


if __name__ == "__main__":
    main()
