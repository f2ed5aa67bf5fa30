# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kubelet that exits because it refuses a checkpoint: after a change of its policies, of the machine's CPUs or memory, or a torn write."""

from __future__ import annotations

import contextlib
import re
import time
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import checkpoints, kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import STARTING, STEADY, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import host_kubelets

# Start in pkg/kubelet/cm/container_manager_linux.go of k8s.io/kubernetes v1.37.2. Both managers fail there over their checkpoint alone.
_REFUSAL = re.compile(r"start (cpu|memory) manager error: (.*?)(?:, please drain|\"?$)", re.MULTILINE)
_CHECKPOINTS = {"cpu": checkpoints.CPU, "memory": checkpoints.MEMORY}


def _stays_up(root: Path) -> bool:
    for process in host_kubelets(root):
        with contextlib.suppress(ProcessLookupError):
            if time.time() - process.started() > STEADY:
                return True
    return False


def read(root: Path, _thorough: bool, runner: Runner = run) -> dict[str, str]:
    """Return the `name` of the checkpoint that the kubelet has just refused, and `why`; nothing if there is none."""
    there = [name for name in _CHECKPOINTS.values() if checkpoints.path_of(name, root).exists()]
    if not there or _stays_up(root):
        return {}
    # systemd starts it again every ten seconds.
    said = runner(["timeout", "10", "journalctl", "--unit=kubelet.service", "--since=-60s", "--output=cat", "--no-pager"]).stdout
    refusals = [{"name": _CHECKPOINTS[manager], "why": why[:200]} for manager, why in _REFUSAL.findall(said.replace('\\"', '"'))]
    return refusals[-1] if refusals and refusals[-1]["name"] in there else {}


def renew(runner: Runner, root: Path) -> list[str]:
    """Restart the kubelet without the checkpoints that it refuses, and return where their copies are. Raises NotUp."""
    copies: dict[str, str] = {}
    refused = read(root, True, runner)
    while refused:
        copies[refused["name"]] = keep_copy(checkpoints.path_of(refused["name"], root))
        kubelet.restart_without([refused["name"]], runner, root)
        try:
            kubelet.wait_up(STARTING, runner, root)
            break
        except NotUp:
            # It reads the second one only once it has accepted the first.
            refused = read(root, True, runner)
            if not refused or refused["name"] in copies:
                raise
    return list(copies.values())
