#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repair the objects of a cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _repair_cluster
short_description: Internal. Repair the objects of a cluster
author: Quorum contributors (@quorum)
description: Runs on a control plane, and does what the playbook C(quorum.kubeadm.repair) has decided. A task names one step.
options:
  repair_encryption:
    description: Find, rescue or delete objects in etcd whose encryption key is gone.
    type: dict
    suboptions:
      state:
        description:
          - V(counted) returns C(groups). It only warns if etcd cannot be read.
          - V(readable) adds the keys of C(groups) to the collection's EncryptionConfiguration, and waits until the API server reads the objects.
          - V(unreadable) fails unless the API server lacks those keys.
          - V(deleted) copies the objects of C(groups) to C(/var/lib/quorum.kubeadm/backups), and deletes them from etcd.
        type: str
        choices: [counted, readable, unreadable, deleted]
        required: true
      groups:
        description: Some of C(groups).
        type: list
        elements: dict
        default: []
      secrets:
        description: The inventory's keys, as a JSON list of names and secrets in base64.
        type: str
      keyrings:
        description: What C(encryption_keys) has offered.
        type: list
        elements: str
        default: []
      offer:
        description: What C(_repair_round:archive) has read of an archive's EncryptionConfiguration.
        type: str
  repair_objects:
    description: Create kubeadm's deleted objects again.
    type: dict
    suboptions:
      objects:
        description: The objects, each as C(Kind namespace/name) or C(Kind name).
        type: list
        elements: str
        default: []
      damaged:
        description: Those of C(objects) that are replaced. A copy of each stays in C(/var/lib/quorum.kubeadm/backups).
        type: list
        elements: str
        default: []
      corefile:
        description: The Corefile of the deleted ConfigMap, in base64. Without it, kubeadm's is used.
        type: str
      version:
        description: The Kubernetes version that the cluster runs.
        type: str
        required: true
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
  repair_taint:
    description: Set or remove the out-of-service taint of nodes.
    type: dict
    suboptions:
      names:
        description: The names of the Nodes.
        type: list
        elements: str
        required: true
      state:
        description: Whether they are to have the taint.
        type: str
        choices: [present, absent]
        required: true
      timeout:
        description: Seconds for each wait.
        type: int
        default: 120
      kubeconfig:
        description: Path of the administrator's kubeconfig on the host.
        type: path
        default: /etc/kubernetes/admin.conf
"""

EXAMPLES = r"""
# See playbooks/tasks/repair/lost_keys.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.steps import repair_encryption, repair_objects, repair_taint


def main() -> None:
    """Entry point."""
    run_step(
        SilentModule,
        repair_encryption=repair_encryption.STEP,
        repair_objects=repair_objects.STEP,
        repair_taint=repair_taint.STEP,
    )


if __name__ == "__main__":
    main()
