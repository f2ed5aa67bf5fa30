# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep cluster DNS from depending on one node. CoreDNS's pods start where they can at first, and no scheduler moves them when nodes join."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import DNS, PAUSE, SCHEDULING, is_ready, scheduled_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject

# By kubeadm's Deployment.
TOLERATED = ("node-role.kubernetes.io/control-plane", "CriticalAddonsOnly")
# On a pod whose sibling was replaced in vain, as the owner's affinity or full nodes can cause. Otherwise every run would delete a pod.
IN_VAIN = "quorum.kubeadm/not-spread"


def pods(kubectl: Kubectl) -> list[KubernetesObject]:
    return scheduled_pods(kubectl.within().objects("get", "pods", "--namespace=kube-system", f"--selector=k8s-app={DNS}"))


def nodes_of(found: Sequence[KubernetesObject]) -> list[str]:
    """The nodes on which one of these pods is ready."""
    return sorted({pod["spec"]["nodeName"] for pod in found if is_ready(pod)})


def _has_other_node(kubectl: Kubectl, name: str) -> bool:
    """Whether another node takes pods. One that is not Ready, cordoned or not initialised by its cloud has a taint that says so."""

    def takes_pods(node: KubernetesObject) -> bool:
        taints = (taint for taint in node["spec"].get("taints", []) if taint["effect"] != "PreferNoSchedule")
        return all(taint["key"] in TOLERATED for taint in taints)

    return any(node["metadata"]["name"] != name and takes_pods(node) for node in kubectl.pages("/api/v1/nodes"))


def spread(kubectl: Kubectl, sleep: Callable[[float], None] = time.sleep, new_nodes: bool = True, check_mode: bool = False) -> tuple[str, list[str]]:
    """If all replicas are ready on one node, delete one: kubeadm's anti-affinity puts the next elsewhere. Return its name, and the nodes that serve DNS."""
    found = pods(kubectl)
    nodes = nodes_of(found)
    was_tried = any(IN_VAIN in pod["metadata"].get("annotations", {}) for pod in found)
    if len(found) < 2 or len(nodes) != 1 or not all(map(is_ready, found)) or (was_tried and not new_nodes):
        return "", nodes
    if not wait_until(lambda: _has_other_node(kubectl, nodes[0]), kubectl.deadline.anew(SCHEDULING if new_nodes else 0), PAUSE, sleep):
        return "", nodes
    name = found[-1]["metadata"]["name"]
    if check_mode:
        return name, nodes
    kubectl.within()("delete", "pod", name, "--namespace=kube-system", "--ignore-not-found", "--wait=false")
    wait_until(lambda: sum(map(is_ready, pods(kubectl))) >= len(found), kubectl.deadline.anew(), PAUSE / 4, sleep)
    nodes = nodes_of(pods(kubectl))
    if len(nodes) < 2:
        kubectl.within().attempt("annotate", "pod", found[0]["metadata"]["name"], "--namespace=kube-system", "--overwrite", f"{IN_VAIN}=true")
    return name, nodes
