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
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import host_kubelets

FORGOTTEN_AFTER = 600


def _kubelet_started(root: Path) -> float:
    """Return when the kubelet began, in seconds since the epoch. The oldest process counts, since `kubelet --version` may run beside it."""
    starts = []
    for process in host_kubelets(root):
        with contextlib.suppress(ProcessLookupError):
            starts.append(process.started())
    return min(starts, default=math.inf)


def _last_written(logs: Sequence[Path]) -> float:
    times = []
    for log in logs:
        with contextlib.suppress(FileNotFoundError):
            times.append(log.stat().st_mtime)
    return max(times, default=0.0)


def applies(component: str, root: Path) -> bool:
    """Tell whether the kubelet delays the next start of a component, running or not, because it has restarted that container recently."""
    # A log is named after the container's restart count.
    logs = [log for log in static_pods.log_files(component, root) if log.stem != "0"]
    if not logs:
        return False
    starts = [process.started for process in static_pods.processes(component, root)]
    return max(starts, default=_last_written(logs)) > max(_kubelet_started(root), time.time() - FORGOTTEN_AFTER)


def clear(components: Sequence[str], runner: Runner, root: Path) -> bool:
    """Make sure that the kubelet will start these components at once, and return whether it was restarted for that.

    Call it before they are stopped. Raises NotUp.
    """
    restart = any(applies(component, root) for component in components)
    if restart:
        kubelet.restart(runner)
    # Also after an earlier restart has failed: nothing else would start them again.
    if restart or any(static_pods.processes(component, root) for component in components):
        kubelet.wait_up(static_pods.STARTING, runner, root)
    if restart and (server := read_api_server(root)):
        kubelet_server.wait_for_static_pods(root, server.address)
    return restart
