# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of obstacles."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import read_drain_facts

from builders.cluster_plan import CONTROL_PLANES, WORKERS, at
from builders.machines import objects

WORDS: dict[str, dict[str, Any]] = {"reboot": {"reboot_all": "yes"}, "renew_certificates": {"renew_all": "yes"}, "remove_node": {"remove": "w1"}}
DRAINING = ["reboot", "upgrade", "remove_node"]


def asked(procedure: str, **words: str) -> dict[str, Any]:
    """The arguments of a plan in which the procedure has work on w1."""
    there = at("1.36.5" if procedure == "upgrade" else "1.37.2")
    return {**there, "procedure": procedure, "words": {**WORDS.get(procedure, {}), **words}, "inputs": {"cluster_kubernetes_version": "1.37.2"}}


def with_pods(arguments: dict[str, Any], prefix: str, schedulable: tuple[str, ...] = WORKERS, required: int = 1, on: str = "w1") -> dict[str, Any]:
    """The captured pods whose names begin so run on one node; the budget of the Deployment web requires so many of its two."""
    control_plane, worker = objects("drain/nodes.json")
    nodes = [{**control_plane, "metadata": {**control_plane["metadata"], "name": name}} for name in CONTROL_PLANES]
    nodes += [{**worker, "metadata": {"name": name}, "spec": {"unschedulable": name not in schedulable}} for name in WORKERS]
    pods = [{**pod, "spec": {**pod["spec"], "nodeName": on}} for pod in objects("drain/pods.json") if pod["metadata"]["name"].startswith(prefix)]
    budgets = objects("drain/budgets.json")
    budgets[0]["status"]["desiredHealthy"] = required
    arguments["cluster"]["drain_facts"] = read_drain_facts(nodes, pods, budgets)
    return arguments
