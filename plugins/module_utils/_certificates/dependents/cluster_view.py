# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restart reads beyond a drain: DaemonSets, and whether a pod could come back."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import Obstacle, _of_claim, _of_workload
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.pods import claims, likeness
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import Webhook
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import REVISION, Pod, identity, leaves
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import occupies
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.reader import Reader, _label_query
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import Observed
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, may_replace_first, owner_of, serves
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, condition


def is_daemon_set(owner: Owner) -> bool:
    """Tell whether a workload has a pod for each node, also if an operator provides its kind."""
    return owner.kind == "DaemonSet"


def keeps_replicas(owner: Owner) -> bool:
    """Tell whether a workload is neither a Job nor a pod without a controller, which stands for itself with no API version."""
    return bool(owner.api_version) and not owner.is_job


class ClusterView(Reader):
    """Nodes and webhooks are read once."""

    def __init__(self, api: Api, webhooks: Sequence[Webhook]) -> None:
        super().__init__(api)
        self.webhooks = ServedWebhooks(api, webhooks)
        self._places = self.placement([], lasting=True)
        self._daemon_nodes: dict[Owner, set[str]] = {}
        self.silent: set[str] = set()
        self._cordoned: set[str] = set()
        for node in api.pages(path_of("v1", "nodes")):
            # With Ready=False the kubelet works, and may lack only the pod network that is to be restarted.
            if condition(node, "Ready").get("status") == "Unknown":
                self.silent.add(node["metadata"]["name"])
            if node["spec"].get("unschedulable"):
                self._cordoned.add(node["metadata"]["name"])

    def _daemons(self, owner: Owner) -> Observed:
        found = self.api.get(path_of(owner.api_version, "daemonsets", owner.namespace, owner.name))
        if found is None or found["metadata"].get("deletionTimestamp"):
            return Observed([], 0)
        pods = [pod for pod in self.api.items(f"{path_of('v1', 'pods', owner.namespace)}?{_label_query(found)}") if owner_of(pod) == owner]
        live = [pod for pod in pods if pod["spec"].get("nodeName") not in self.silent]
        nodes = {pod["spec"]["nodeName"] for pod in live if "nodeName" in pod["spec"]}
        # Whether desiredNumberScheduled includes silent nodes depends on the tolerations, so the nodes that had a pod count too.
        nodes.update(filter(self.node, self._daemon_nodes.get(owner, nodes) - nodes))
        self._daemon_nodes[owner] = nodes
        return Observed(live, max(len(nodes), found.get("status", {}).get("desiredNumberScheduled", 0) - len(self.silent)))

    def look(self, owner: Owner, pods: Collection[Pod]) -> Observed:
        """Read a workload; of a Job or a pod without a controller, only these pods."""
        if not keeps_replicas(owner):
            found = (self.api.get(path_of("v1", "pods", pod.namespace, pod.name)) for pod in pods)
            return Observed([pod for pod in found if pod and occupies(pod)], 0)
        return self._daemons(owner) if is_daemon_set(owner) else self.observe([owner])[owner]

    def _why_not_elsewhere(self, pod: KubernetesObject) -> str:
        return self.placement([pod], [pod], lasting=True).why_not(pod)

    def why_stranded(self, owner: Owner, pod: KubernetesObject) -> str:
        """Say why a pod would not end, or its replacement would have no node."""
        node, needs = pod["spec"]["nodeName"], self._places.needs(pod)
        if node in self.silent:
            return f"the kubelet of {node} does not answer; start it, or remove the node"
        accepted = self._places.bits([node]) & needs.tolerated & needs.selected
        if accepted and (node not in self._cordoned or needs.tolerates_cordon):
            return ""
        is_bound = is_daemon_set(owner) or self._why_not_elsewhere(pod)
        return f"no node would accept its replacement; check the cordon, taints and labels of {node}" if is_bound else ""

    def may_replace_first(self, seen: Observed, pod: KubernetesObject) -> bool:
        """Tell whether a drain could start this pod's replacement first."""
        allowed = may_replace_first(seen.definition, pod, lambda name: self.claim(pod, name).get("accessModes", []))
        return allowed and REVISION in pod["metadata"].get("labels", {}) and not self._why_not_elsewhere(pod)

    def obstacles(self, pods: Sequence[KubernetesObject]) -> dict[Pod, str]:
        """Return the pods that a drain's dry runs speak against, with the reason."""
        alike: dict[Hashable, list[Obstacle]] = {}
        found: dict[Pod, str] = {}
        for pod in sorted(pods, key=serves, reverse=True):
            which, like = identity(pod), likeness(pod)
            if like not in alike:
                alike[like] = _of_workload(self.api, pod, [])
            said = [f"{one['problem']}; {one['advice']}" for one in alike[like] if one["certain"]]
            for claim in claims(pod):
                said += [f"{one['subject']} {one['problem']}; {one['advice']}" for one in _of_claim(self.api, which.namespace, claim, str(which))]
            if said:
                found[which] = said[0]
        return found

    def unready_sibling(self, owner: Owner) -> Owner | None:
        """Return another workload of the same operator's object that has an unready pod. They may be replicas of each other."""
        top = self.top(owner)
        for pod in self.api.pages(path_of("v1", "pods", owner.namespace)) if top != owner else ():
            other = self.workload(pod) if leaves(pod) and not serves(pod) else None
            if other and other != owner and self.top(other) == top:
                return other
        return None
