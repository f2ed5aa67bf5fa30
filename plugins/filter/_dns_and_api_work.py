# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a procedure does about DNS on every node and the Service `kubernetes`."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _dns_and_api_work
short_description: Internal. What a procedure changes in how pods reach DNS and the API
author: Quorum contributors (@quorum)
description: Returns the arguments of C(_dns_and_api) for a goal; empty if it need not run.
positional: cluster, goal
options:
  _input:
    description: The plan of C(_plan:make).
    type: dict
    required: true
  cluster:
    description: The cluster of C(cluster_info); empty if there is none.
    type: dict
    required: true
  goal:
    description: What to achieve.
    type: str
    choices:
      build: Set up a new or restored cluster, or complete one.
      build_calico: Give a new calico-node its ping timeouts.
      finish: Set up the early eviction of a budget, once all nodes have joined.
      switch: Switch both features, the early eviction and the ping timeouts of node agents on or off, as the inventory says.
      update_dns: Give the DaemonSet the CoreDNS of an upgrade, and set up the early eviction if the new version allows it.
      move_api: Point the Service C(kubernetes) at a new endpoint.
    required: true
"""

EXAMPLES = r"""
# See playbooks/change_endpoint.yml.
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.dns_and_api import work


class FilterModule:
    """Entry point."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_dns_and_api_work": work}
