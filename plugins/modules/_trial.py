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

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.steps import trial_pod
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.steps import containerd_trial


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, containerd_trial=containerd_trial.STEP, trial_pod=trial_pod.STEP)


if __name__ == "__main__":
    main()
