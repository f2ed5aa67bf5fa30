# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the DaemonSet pods of a node are ready again after maintenance.

A rebooted node is Ready as soon as the pod network's configuration file exists, which is before its pod has programmed any route.
"""

from __future__ import annotations

from typing import Any, Iterable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import Pod, controller, identity, is_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import epoch_seconds


def _daemon_set(pod: Mapping[str, Any]) -> str:
    """Return namespace/name of a pod's DaemonSet, or "" if it has none."""
    owner = controller(pod)
    return f"{pod['metadata']['namespace']}/{owner['name']}" if owner and owner["kind"] == "DaemonSet" else ""


def _is_ready_since(pod: Mapping[str, Any], booted: float) -> bool:
    """Until the kubelet reports anew, a pod keeps the status that it had before the reboot."""
    starts = [one.get("state", {}).get("running", {}).get("startedAt") for one in pod.get("status", {}).get("containerStatuses", [])]
    return is_ready(pod) and all(start and epoch_seconds(start) >= int(booted) for start in starts)


def with_ready_daemon_sets(noted: str, pods: Iterable[Mapping[str, Any]]) -> str:
    """Return the annotation DAEMON_SETS: what an interrupted run has noted, and the DaemonSets of the ready pods."""
    return " ".join(sorted({*noted.split(), *(_daemon_set(pod) for pod in pods if is_ready(pod))} - {""}))


def unready_daemon_pods(noted: str, pods: Iterable[Mapping[str, Any]], booted: float) -> list[Pod]:
    """Return the pods of the noted DaemonSets that are not ready. A DaemonSet that has no pod here any more is not waited for."""
    wanted = set(noted.split())
    own = [pod for pod in pods if _daemon_set(pod) in wanted]
    # During a rollout with maxSurge there are two.
    served = {_daemon_set(pod) for pod in own if _is_ready_since(pod, booted) and not pod["metadata"].get("deletionTimestamp")}
    return [identity(pod) for pod in own if _daemon_set(pod) not in served]
