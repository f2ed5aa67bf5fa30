# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for cloud-init on a new machine. SSH answers long before it has finished with packages, disks and names."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure

PATIENCE = 600.0
PAUSE = 5.0
WAITING = f"cloud-init is still running. Waiting at most {PATIENCE:g} seconds."
# No refusal: user data can start a program that never ends, or this very run.
UNFINISHED = f"cloud-init is still running after {PATIENCE:g} seconds, and may interfere with this run. See /var/log/cloud-init-output.log there."


def is_running(told: Mapping[str, Any]) -> bool:
    """`told` is a result of node_info."""
    return bool(told.get("node", {}).get("cloud_init_running"))


def is_awaited(told: Mapping[str, Any], procedure: Procedure) -> bool:
    """cloud-init runs at every boot, but only a machine that is about to be set up has to wait for it."""
    sets_up = procedure.gives_steps or "new endpoint" in procedure.aspects
    return sets_up and is_running(told) and not runs_pods(told["node"]) and not told["node"]["own_proxies"]


def wait(ask: Callable[[], dict[str, Any]]) -> tuple[float, dict[str, Any]]:
    """Ask until cloud-init has finished; return when the last question was sent, and its answer. cloud-init may reboot the host meanwhile."""
    for _attempt in attempts(Deadline(PATIENCE), PAUSE):
        began, told = time.time(), ask()
        if "node" in told and not is_running(told):
            break
    return began, told
