#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a change of a node, and take it back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _trial
short_description: Internal. Try a change of a node, and take it back
author: Quorum contributors (@quorum)
description: Runs before and after the change. A task names one step.
options:
  containerd_trial:
    description: Keep containerd's configuration during a change, and restore it.
    type: dict
    suboptions:
      state:
        description:
          - V(kept) copies the files.
          - V(passed) drops the copies, or fails if containerd does not stay up.
          - V(restored) puts them back and restarts containerd.
        type: str
        choices: [kept, passed, restored]
        required: true
  rehearsal:
    description: Let the etcd and API server of the next version read a fresh snapshot in a sandbox. The node must have the new kubeadm and images.
    type: dict
    suboptions:
      version:
        description: The next version of Kubernetes.
        type: str
        required: true
      trial:
        description: Whether only the API server gets that version, in emulation of its present one.
        type: bool
        default: false
      own_etcd:
        description: Whether kubeadm chooses the tag of etcd's image.
        type: bool
        default: false
      cluster_configuration: &document
        description: The fields of kubeadm's document.
        type: dict
        default: {}
      init_configuration: *document
      kubelet_configuration: *document
      kube_proxy_configuration: *document
      patches:
        description: The node's kubeadm patches.
        type: list
        elements: dict
        default: []
        suboptions:
          path:
            description: The file.
            type: str
            required: true
          content:
            description: Its text.
            type: str
            required: true
  trial_pod:
    description: Test whether a node starts pods.
    type: dict
    suboptions:
      image:
        description: The pause image, which every node has.
        type: str
        required: true
      namespace:
        description: The pod's namespace. If empty, C(kube-system), where kubeadm runs its own test pod.
        type: str
        default: ""
      labels:
        description: Further labels of the pod.
        type: dict
        default: {}
      after_change:
        description: Whether the node has just been changed, so that it may become Ready meanwhile. Otherwise a problem is also a warning.
        type: bool
        default: false
      node:
        description: The name of the node in the cluster.
        type: str
        required: true
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 60
"""

EXAMPLES = r"""
# See playbooks/tasks/site/restart_containerd.yml.
"""

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.steps import trial_pod
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.steps import containerd_trial
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.steps import rehearsal


def main() -> None:
    """Entry point."""
    run_step(SilentModule, containerd_trial=containerd_trial.STEP, rehearsal=rehearsal.STEP, trial_pod=trial_pod.STEP)


if __name__ == "__main__":
    main()
