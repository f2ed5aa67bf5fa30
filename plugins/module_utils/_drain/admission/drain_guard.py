# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a drain from evicting pods that could not come back."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import find_obstacles, grouped
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import Pod
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import all_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import ANSWER, Kubectl

# Seconds that an obstacle gets to pass: a webhook may still be starting after the drain of another node.
PATIENCE = 60.0
PAUSE = 5.0
# Seconds until the EndpointSlices show what another drain has evicted before it saw this one.
SETTLING = 10.0


class DrainGuard:
    """The guard of one node. With `ignore`, obstacles stop nothing."""

    def __init__(
        self, node: str, kubectl: Kubectl, api: Api, ignore: bool = False, sleep: Callable[[float], None] | None = None, *, wave: Collection[str] = ()
    ) -> None:
        self._wave = wave
        self._node, self._kubectl, self._api, self._ignore, self._sleep = node, kubectl, api, ignore, sleep
        self._served = ServedWebhooks(api, [])
        self._given_up: set[str] = set()
        self._leaving: set[str] = set()
        self._settling = kubectl.deadline.anew(SETTLING)

    def check(self) -> set[str]:
        """Raise Refused if there are obstacles; return the pods whose obstacles are ignored."""
        deadline = self._kubectl.deadline
        for _attempt in attempts(deadline.anew(min(PATIENCE, deadline.seconds / 2)), PAUSE, self._sleep):
            self._served = ServedWebhooks(self._api, read_webhooks(self._kubectl.at_least(ANSWER)))
            found = find_obstacles(self._api, self._served, lambda: all_nodes(self._kubectl), [self._node], exhaustive=self._ignore)
            certain = [one for one in found if one["certain"]]
            if self._ignore or not certain:
                self._given_up = {pod for one in certain for pod in one["pods"]}
                return self._given_up
        said = ". ".join(f"{subjects}: {problem}; {advice}" for subjects, problem, advice in grouped(certain))
        raise Refused(f"nothing is evicted from {self._node}. {said}")

    def _is_drained_too(self, node: str, pod: str) -> bool:
        """Of workers that are drained at the same time, the first by name keeps its pod, so the others can count on that."""
        if node < self._node and node in self._wave:
            # It has waited for this node's cordon. Should it have given up, the pod shows its eviction at once.
            found = self._api.get(path_of("v1", "pods", *pod.split("/")), metadata_only=True)
            return found is None or "deletionTimestamp" in found["metadata"]
        if node == self._node or (node < self._node and not self._settling.left):
            return False
        found = self._api.get(path_of("v1", "nodes", name=node), metadata_only=True)
        return found is None or MAINTENANCE in found["metadata"].get("annotations", {})

    def _serves(self, pod: Pod) -> bool:
        return str(pod) in self._served.pods

    def divide(self, waiting: Sequence[Pod]) -> tuple[list[Pod], dict[Pod, str]]:
        """Return the pods that may be evicted now, and those that must stay until a webhook has another ready pod, with the reason."""
        if not self._leaving:
            self._settling.renew()
        self._leaving.update(map(str, waiting))
        if not any(map(self._serves, waiting)):
            return list(waiting), {}
        self._served.update(one for one in read_webhooks(self._kubectl.at_least(ANSWER)) if not one["conditional"])
        # The EndpointSlices may still list what was evicted a moment ago.
        evicted = self._leaving - set(map(str, waiting))
        gone = {pod for pod, node in self._served.pods.items() if (node == self._node and pod in evicted) or self._is_drained_too(node, pod)}
        held = {}
        for pod in filter(self._serves, waiting):
            stuck = [one for one in self._served.deadlocked({*gone, str(pod)}) if one not in self._served.deadlocked(gone)]
            if stuck and str(pod) not in self._given_up:
                held[pod] = f"is the last ready pod of webhook {stuck[0]['name']}, without which its replacement would not be admitted"
            else:
                gone.add(str(pod))
        # Those of webhooks first, while what was read still holds.
        return sorted((pod for pod in waiting if pod not in held), key=self._serves, reverse=True), held
