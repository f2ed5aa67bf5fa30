#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check and record around the maintenance of a node."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _visit
short_description: Internal. Check and record around the maintenance of a node
author: Quorum contributors (@quorum)
description: Also takes a control plane out of an external load balancer. A task names one step.
options:
  api_server_answers:
    description: Record or compare the answers of an API server to its clients.
    type: dict
    suboptions:
      state:
        description:
          - V(recorded) comes before a change. If the record of an earlier change is still there, another control plane is asked.
          - V(compared) comes after it, and fails if an answer differs, even if the other control planes give the same. They may have changed at the same time.
          - V(absent) deletes the record.
        type: str
        choices: [recorded, compared, absent]
        default: recorded
  balancer_mark:
    description: Let a control plane fail the health check of its load balancer.
    type: dict
    suboptions:
      address:
        description: The node's address.
        type: str
        required: true
      close:
        description: Whether to also reset the connections of other hosts to the API server. For use after the load balancer has left it.
        type: bool
        default: false
  balancer_watch:
    description: Wait until a load balancer has left a backend, or uses it again.
    type: dict
    suboptions:
      state:
        description: What to wait for.
        type: str
        choices: [left, used]
        required: true
      name:
        description: The backend's name, for messages.
        type: str
        required: true
      address:
        description: The backend's address.
        type: str
        required: true
      backend_port:
        description: The port at which the backends listen.
        type: int
        default: 6443
      own_address:
        description: The address of this host if it is a backend too. Connections that time out then count as connections to itself.
        type: str
        default: ""
      host:
        description: The load balancer's address or name.
        type: str
        required: true
      addresses:
        description: Its addresses, in place of those to which C(host) resolves here.
        type: list
        elements: str
        default: []
      port:
        description: Its port.
        type: int
        default: 6443
      since:
        description: When the backend began to fail its check, in seconds since the epoch. By default, now.
        type: float
      wait:
        description: Seconds that it may take.
        type: float
        default: 180
      observed:
        description: Whether it is only inferred that the load balancer asks the health reporter. If it does not leave the backend, that is then a warning.
        type: bool
        default: false
  maintenance_gate:
    description: Verify that a cluster stays available without one of its nodes.
    type: dict
    suboptions:
      absent:
        description: Nodes that are known to be down. They need not be ready, but etcd must keep its quorum without them and C(node).
        type: list
        elements: str
        default: []
      node: &node
        description: The name of the node in the cluster.
        type: str
        required: true
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 60
  node_serving:
    description: Wait until a node is ready after maintenance.
    type: dict
    suboptions:
      control_plane:
        description: Whether it is a control plane.
        type: bool
        required: true
      version:
        description: The version of the kubelet that it has to report. Not given, any.
        type: str
        default: ""
      node: *node
      timeout:
        description: Seconds for everything together. When the API server comes back after an outage, that time is added, at most as much again.
        type: float
        default: 300
  pending_hook:
    description: Record that a node's hook after the return has yet to run.
    type: dict
    suboptions:
      node:
        description: The name of the Node.
        type: str
        required: true
      state:
        description: Whether the hook is pending.
        type: str
        choices: [present, absent]
        default: present
  serving_units:
    description: Disable the units that would bring traffic back to a suspended node, or enable them again.
    type: dict
    suboptions:
      enabled:
        description: Whether the health reporter and the renewal timer run, now and after a boot.
        type: bool
        required: true
      keepalived:
        description: Whether keepalived is among the units. It is not started.
        type: bool
        default: false
"""

EXAMPLES = r"""
# See roles/node_maintenance/tasks/enter.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.steps import (
    api_server_answers,
    balancer_mark,
    balancer_watch,
    maintenance_gate,
    node_serving,
    pending_hook,
    serving_units,
)


def main() -> None:
    """Entry point."""
    run_step(
        AnsibleModule,
        api_server_answers=api_server_answers.STEP,
        balancer_mark=balancer_mark.STEP,
        balancer_watch=balancer_watch.STEP,
        maintenance_gate=maintenance_gate.STEP,
        node_serving=node_serving.STEP,
        pending_hook=pending_hook.STEP,
        serving_units=serving_units.STEP,
    )


if __name__ == "__main__":
    main()
