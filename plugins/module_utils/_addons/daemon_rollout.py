# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Roll a DaemonSet out while some of its nodes are down.

The controller counts the pod of such a node against maxUnavailable (rollingUpdate in pkg/controller/daemon/update.go), so with the default of 1 it
replaces no other pod, and the rollout never ends.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Progress, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import is_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import LATE, Pending, counts, read
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, Reference

PAUSE = 1.0
# While maxUnavailable is raised, this annotation has its value from before, in JSON.
BEFORE = "quorum.kubeadm/max-unavailable"


def nodes_down(pods: Iterable[KubernetesObject], nodes: Iterable[KubernetesObject]) -> int:
    """Return on how many nodes one of these pods is not ready while the node itself is not Ready."""
    down = {node["name"] for node in map(parse_node, nodes) if not node["ready"]}
    return len(down & {pod.get("spec", {}).get("nodeName") for pod in pods if not is_ready(pod)})


def _allow_unavailable(kubectl: Kubectl, target: Reference, pods: int | str, before: str | None) -> None:
    patch = {"metadata": {"annotations": {BEFORE: before}}, "spec": {"updateStrategy": {"rollingUpdate": {"maxUnavailable": pods}}}}
    kubectl("patch", *target.arguments, "--type=merge", "--patch", json.dumps(patch))


@contextmanager
def passing_over(kubectl: Kubectl, target: Reference, down: int) -> Iterator[None]:
    """Let the rollout replace one pod at a time besides those that are down; afterwards maxUnavailable is what it was."""
    (found,) = kubectl.objects("get", *target.arguments)
    left = found["metadata"].get("annotations", {}).get(BEFORE)
    before = json.loads(left) if left else found["spec"].get("updateStrategy", {}).get("rollingUpdate", {}).get("maxUnavailable", 1)
    # 0 goes with maxSurge, beside which the API server accepts no other value.
    raised = bool((down or left) and before)
    if raised:
        _allow_unavailable(kubectl, target, 1 + down, json.dumps(before))
    try:
        yield
    finally:
        if raised:
            kubectl.deadline.renew()
            _allow_unavailable(kubectl, target, before, None)


def _is_done(daemon_set: KubernetesObject, down: int) -> bool:
    status = daemon_set.get("status", {})
    wanted = status.get("desiredNumberScheduled", 0) - down
    observed = status.get("observedGeneration", 0) >= daemon_set["metadata"].get("generation", 0)
    return bool(observed and min(status.get("updatedNumberScheduled", 0), status.get("numberAvailable", 0)) >= wanted)


def wait(kubectl: Kubectl, target: Reference, down: int, sleep: Callable[[float], None] = time.sleep) -> list[Pending]:
    """Wait until all pods but that many are updated and available, as long as the rollout advances; return the DaemonSet if they are not."""
    progress = Progress(kubectl.deadline)
    for _attempt in attempts(kubectl.deadline, PAUSE, sleep, margin=PAUSE):
        missing = [one for one in read(kubectl.at_least(LATE), [target]) if one.found is None or not _is_done(one.found, down)]
        progress.note(counts([target], missing))
        if not missing:
            break
    return missing
