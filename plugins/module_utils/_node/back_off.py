# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet's CrashLoopBackOff, which also applies to a component that was stopped on purpose.

The kubelet delays a container's second restart by 10 seconds, and doubles that up to five minutes. It forgets the delay once the container has run for ten
minutes, and when it is restarted itself (https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#container-restarts).
"""

from __future__ import annotations

import contextlib
import math
import time
from pathlib import Path
from typing import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import read_api_server

FORGOTTEN_AFTER = 600


def _kubelet_started(root: Path) -> float:
    """Return when the kubelet began, in seconds since the epoch. The oldest process counts, since `kubelet --version` may run beside it."""
    starts = []
    for process in all_processes(root / "proc"):
        if process.name() == "kubelet" and "kubepods" not in process.cgroup():
            with contextlib.suppress(ProcessLookupError):
                starts.append(process.started())
    return min(starts, default=math.inf)


def applies(component: str, root: Path) -> bool:
    """Tell whether the kubelet would delay the next start of a running component, because it has restarted that container recently."""
    # A log is named after the container's restart count.
    if all(log.stem == "0" for log in static_pods.log_files(component, root)):
        return False
    since = max(_kubelet_started(root), time.time() - FORGOTTEN_AFTER)
    return any(process.started > since for process in static_pods.processes(component, root))


def clear(components: Sequence[str], runner: Runner, root: Path) -> bool:
    """Restart the kubelet if it would delay one of these components, and return whether it was. Call it while they still serve. Raise NotUp."""
    if not any(applies(component, root) for component in components):
        return False
    kubelet.restart(runner)
    kubelet.wait_up(static_pods.STARTING, runner, root)
    if server := read_api_server(root):
        kubelet_server.wait_for_static_pods(root, server.address)
    return True
