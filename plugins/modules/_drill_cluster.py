#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare a cluster for a round of a drill."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_cluster
short_description: Internal. Prepare a cluster for a round of a drill
author: Quorum contributors (@quorum)
description: Runs on a control plane, and uses the local API server. A task names one step.
options:
  drill_leaders:
    description: Keep a control plane out of the leader elections for a moment.
    type: dict
    suboptions:
      state:
        description: V(resumed) first waits until none of C(away_from) leads.
        type: str
        choices: [paused, resumed]
        required: true
      away_from:
        description: The C(hostname) of every paused control plane.
        type: list
        elements: str
        default: []
      timeout: &timeout
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 300
  drill_pods:
    description: Run the pods of a drill, and look for false alarms.
    type: dict
    suboptions:
      state:
        description: Whether the pods run. V(checked) only returns C(false_alarms). V(absent) warns of what it cannot delete.
        type: str
        choices: [present, checked, absent]
        default: present
      namespace:
        description: The namespace that C(drill_access) returned.
        type: str
        default: quorum-drill
      existing_namespace:
        description: The option of that name that it was given.
        type: str
        default: ""
      labels:
        description: Further labels for every object.
        type: dict
        default: {}
      view:
        description: The C(scene.pods) that C(_drill_round:scene) returned.
        type: dict
      baseline:
        description: The C(baseline) to compare with.
        type: dict
      timeout: *timeout
"""

EXAMPLES = r"""
# See roles/drill/tasks/pods_before.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.steps import drill_leaders, drill_pods


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, drill_leaders=drill_leaders.STEP, drill_pods=drill_pods.STEP)


if __name__ == "__main__":
    main()
