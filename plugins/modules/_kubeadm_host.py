#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the files that kubeadm generates for a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _kubeadm_host
short_description: Internal. Write the files that kubeadm generates for a host
author: Quorum contributors (@quorum)
description: Also starts what reads them. A task names one step.
options:
  kubeadm_etcd:
    description: Start an etcd member on a dedicated host.
    type: dict
    suboptions:
      patches:
        description: The patches of this host.
        type: list
        elements: dict
        default: []
        suboptions:
          path:
            description: The path of the file; its name says what it patches.
            type: str
            required: true
          content:
            description: What is in it.
            type: str
            required: true
      peers:
        description: The client URLs of the other members that exist. Without any, this member starts a new etcd.
        type: list
        elements: str
        default: []
      restored:
        description: Whether the member starts with the data that C(_kubeadm_restore) has prepared on this host.
        type: bool
        default: false
      timeout:
        description: Seconds until the member must be a ready voter. They begin again while it receives data.
        type: int
        default: 300
      cluster_configuration: &cluster_configuration
        description: Fields of kubeadm's ClusterConfiguration (v1beta4).
        type: dict
        default: {}
      init_configuration: &init_configuration
        description: Fields of kubeadm's InitConfiguration (v1beta4) for this node, C(nodeRegistration) and C(localAPIEndpoint). C(skipPhases) does not count.
        type: dict
        default: {}
      kubelet_configuration: &kubelet_configuration
        description: Fields of the KubeletConfiguration that all nodes of the cluster share.
        type: dict
        default: {}
      kube_proxy_configuration: &kube_proxy_configuration
        description: Fields of the KubeProxyConfiguration.
        type: dict
        default: {}
  kubeadm_reconfigure:
    description: Apply new settings to a node of a running cluster.
    type: dict
    suboptions:
      state:
        description:
          - V(present) makes the change.
          - V(kept) only keeps the files of C(files) as they are, until a run with V(present) has judged what is new. Use it before they are written.
          - V(tried) makes the change, and keeps the old files until a run with V(concluded).
          - V(concluded) drops the old files, or restores them if there is C(harm) or a component has not stayed up.
        type: str
        choices: [present, kept, tried, concluded]
        default: present
      harm:
        description: With C(state=concluded), why the change has to be taken back; empty if nothing speaks against it.
        type: str
        default: ""
      resumed:
        description:
          - With C(state=kept), whether the node has been out of service since an earlier run kept files on it. A rollback then uses those copies.
          - Otherwise they are dropped, since the node has served with what it has, and may have been upgraded.
        type: bool
        default: true
      components:
        description: The components whose files are written, C(etcd), C(kube-apiserver), C(kube-controller-manager), C(kube-scheduler) and C(kubelet).
        type: list
        elements: str
        choices: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]
        default: []
      certificate:
        description: Whether to reissue the API server's certificate, because its names change.
        type: bool
        default: false
      files:
        description: The paths of other files that belong to the change, such as an audit policy. They are put back as kubeadm's are.
        type: list
        elements: path
        default: []
      canary:
        description:
          - Whether new settings of the API server are first tried in a second process, which gets no traffic.
          - Its answers, and afterwards those of the real one, are compared with what C(api_server_answers) has recorded, if anything.
        type: bool
        default: false
      forget_answers:
        description: Whether the recorded answers are deleted on success, so that no later task compares with them.
        type: bool
        default: false
      node_loss_budget:
        description:
          - The budget for a lost node, in seconds, for which the kubelet gets a drop-in with shorter timeouts if it is among C(components).
          - V(0) removes the drop-in. By default it stays as it is.
        type: int
      cluster_configuration: *cluster_configuration
      init_configuration: *init_configuration
      kubelet_configuration: *kubelet_configuration
      kube_proxy_configuration: *kube_proxy_configuration
      patches:
        description: The patches of this node, whether they are there yet or not.
        type: list
        elements: dict
        default: []
        suboptions:
          path:
            description: The path of the file; its name says what it patches.
            type: str
            required: true
          content:
            description: What is in it.
            type: str
            required: true
      control_plane:
        description: Whether the node is a control plane.
        type: bool
        default: false
      etcd_only:
        description: Whether the host is a dedicated etcd host, which has the kubelet's files and etcd's manifest.
        type: bool
        default: false
"""

EXAMPLES = r"""
# See playbooks/tasks/reconfigure/work.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps import kubeadm_etcd, kubeadm_reconfigure


def main() -> None:
    """Entry point."""
    run_step(SilentModule, kubeadm_etcd=kubeadm_etcd.STEP, kubeadm_reconfigure=kubeadm_reconfigure.STEP)


if __name__ == "__main__":
    main()
