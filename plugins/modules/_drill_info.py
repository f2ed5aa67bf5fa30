#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a drill has to know."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_info
short_description: Internal. Read what a drill has to know
author: Quorum contributors (@quorum)
description: Changes nothing. A task names one step.
options:
  drill_health:
    description: Wait until a cluster is healthy enough for a drill.
    type: dict
    suboptions:
      nodes:
        description: The names of the nodes that must be Ready.
        type: list
        elements: str
        required: true
      voters:
        description: How many voters etcd must have.
        type: int
        required: true
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 300
  drill_timings:
    description: Read the failure detection timings of HAProxy, keepalived and etcd.
    type: dict
    suboptions:
      haproxy:
        description: HAProxy's configuration.
        type: path
        default: /etc/haproxy/haproxy.cfg
      keepalived:
        description: keepalived's configuration.
        type: path
        default: /etc/keepalived/keepalived.conf
      etcd:
        description: The manifest of etcd's static pod.
        type: path
        default: /etc/kubernetes/manifests/etcd.yaml
"""

EXAMPLES = r"""
# See roles/drill/tasks/main.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.steps import drill_health, drill_timings


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, drill_health=drill_health.STEP, drill_timings=drill_timings.STEP)


if __name__ == "__main__":
    main()
