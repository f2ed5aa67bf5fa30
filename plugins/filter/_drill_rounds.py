# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rounds of a drill."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_alerts import UNLIMITED, UNLIMITED_ROUND
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_scene import check_targets, rounds_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import Timings

DOCUMENTATION = r"""
name: _drill_rounds
short_description: Internal. List the rounds of a drill
author: Quorum contributors (@quorum)
description:
  - Each fault once, and then all of them again. Fails when it does not know one of them.
options:
  _input:
    description: What to break, in this order. Empty for every fault but those of overload and of a lost machine.
    type: list
    elements: str
    required: true
  repeats:
    description: How many rounds of each.
    type: int
    default: 1
  stacked_etcd:
    description: Whether etcd runs on the control planes. If not, its faults are left out.
    type: bool
    default: true
  alerts:
    description: Whether alerts are watched. The fault C(etcd_without_quorum) then has an additional round, with the number 0.
    type: bool
    default: false
  nodes:
    description: The nodes by their names in the inventory. If there are any, it fails for a fault that has no target among them.
    type: dict
  worker:
    description: The inventory name of the worker that the faults of a worker hit. Empty for the last one.
    type: str
    default: ""
  timings:
    description: The timings that the report will get. It fails for an unknown name, so that no fault is injected in vain.
    type: dict
"""

EXAMPLES = r"""
# See roles/drill/vars/main.yml.
"""


def drill_rounds(
    faults: Sequence[str],
    repeats: int = 1,
    stacked_etcd: bool = True,
    alerts: bool = False,
    nodes: Mapping[str, Any] | None = None,
    worker: str = "",
    timings: Mapping[str, Any] | None = None,
) -> list[tuple[int, str]]:
    """The rounds, each with its number and its fault."""
    try:
        Timings.of(timings or {})
        rounds = rounds_of(faults, int(repeats), stacked_etcd)
        if nodes:
            check_targets(faults, nodes, worker)
    except ValueError as error:
        raise AnsibleFilterError(str(error)) from error
    if alerts and (1, UNLIMITED) in rounds:
        rounds.append((UNLIMITED_ROUND, UNLIMITED))
    return rounds


class FilterModule:
    """The filter's registration."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_drill_rounds": drill_rounds}
