# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for SSH on machines that have just been created. A machine that the cluster has lost looks the same, and must not delay a run."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable, Iterable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import THROUGH_BASTION, UNREACHED, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

PATIENCE = 180.0
PAUSE = 5.0
_BOOTING = re.compile("System is booting up|Connection (refused|closed|reset)|(Connection|Operation) timed out|No route to host")


def may_be_booting(problem: str) -> bool:
    """Whether waiting can help against what SSH has said."""
    reason = explain(problem)
    return reason == THROUGH_BASTION or bool(_BOOTING.search(reason.wrong))


def _are_new(situation: Situation, silent: list[str]) -> bool:
    cluster = situation.request.cluster
    if cluster and cluster["reachable"]:
        # Only nodes can be looked up. A Node that no host accounts for may be a silent host under another name.
        others = {host.name for host in situation.nodes if host.host not in silent}
        return all(situation.hosts[host].node for host in silent) and others.issuperset(node["name"] for node in cluster["nodes"])
    if situation.request.found:
        return not any(host.in_service for host in situation.hosts.values())
    # Where nothing answers, only a kubeconfig that was never fetched tells new machines from a cluster that is down.
    kubeconfig = situation.inputs.fetch_kubeconfig_to
    return bool(kubeconfig) and not os.path.exists(kubeconfig)


def awaited(situation: Situation, problems: Iterable[Problem]) -> list[str]:
    """The silent hosts of a refused run, if all are new and it has no other problem."""
    said = situation.request.silent
    silent = [host.host for host in situation.hosts.values() if host.in_run and host.found is None]
    may_pass = all(problem.wrong.startswith(UNREACHED) for problem in problems) and all(may_be_booting(said.get(host, "")) for host in silent)
    return silent if may_pass and _are_new(situation, silent) else []


def wait(ask: Callable[[], dict[str, Any]], until: float) -> tuple[float, dict[str, Any]]:
    """Ask until the host answers; return when the last question was sent, and its answer. All hosts share `until`, however few forks there are."""
    for _attempt in attempts(Deadline(until - time.time()), PAUSE):
        began, told = time.time(), ask()
        if not may_be_booting(told.get("problem", "")):
            break
    return began, told
