# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until the pods of kubeadm's add-ons, kube-proxy and CoreDNS, run; when they do not, say which, where and why."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import LATE, crashed, pod_troubles
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, condition, epoch_seconds

PROXY, DNS = "kube-proxy", "kube-dns"
# With DNS on every node: the DaemonSet, the label that only its pods have, and the annotation in which the Service keeps its earlier trafficDistribution.
NODE_DNS, NODE_DNS_LABEL, FORMER_DISTRIBUTION = "coredns-node", "quorum.kubeadm/dns", "quorum.kubeadm/former-traffic-distribution"
# The EndpointSlice that leads the Service `kubernetes` to the endpoint.
API_SLICE = "kubernetes-endpoint"
LISTING = ("get", "daemonsets,deployments,pods", "--namespace=kube-system", f"--selector=k8s-app in ({PROXY},{DNS})")
# kube-proxy has no probe, and so is Ready between two crashes. A container has to run for this many seconds, and for longer than before its last crash.
STABLE, LONGEST_CRASH = 10, 50
# Seconds for which pods that have no node yet are waited for on new nodes. They may never get one, as without a cloud controller manager.
SCHEDULING = 60
# Seconds. A pod that has had no sandbox for longer is started sooner by a replacement.
BACKED_OFF = 30
PAUSE = 2.0
SHOWN_PODS, SHOWN_LINES = 3, 10


class Scope(NamedTuple):
    """What is expected of a cluster."""

    nodes: Sequence[str]
    """Pods on other nodes, such as one that is down, do not count."""
    pod_network: bool
    """Without one CoreDNS cannot start, and only its crashes count."""
    new_nodes: bool


def _addon(document: KubernetesObject) -> str:
    return str(document["metadata"]["labels"]["k8s-app"])


def _containers(pod: KubernetesObject) -> list[dict[str, Any]]:
    return list(pod.get("status", {}).get("containerStatuses", []))


def is_ready(pod: KubernetesObject) -> bool:
    return bool(_containers(pod)) and all(container.get("ready") for container in _containers(pod))


def scheduled_pods(documents: Sequence[KubernetesObject]) -> list[KubernetesObject]:
    """The pods that have a node, without those that are being deleted, or that an eviction or a shutdown has ended."""
    pods = [one for one in documents if one["kind"] == "Pod" and one["spec"].get("nodeName") and not one["metadata"].get("deletionTimestamp")]
    return [pod for pod in pods if pod.get("status", {}).get("phase") not in ("Failed", "Succeeded")]


def is_unscheduled(documents: Sequence[KubernetesObject], scope: Scope) -> bool:
    """Whether an add-on is installed, and a node has no kube-proxy yet or the cluster no CoreDNS."""
    installed = {_addon(one) for one in documents if one["kind"] != "Pod"}
    nodes = {addon: {pod["spec"]["nodeName"] for pod in scheduled_pods(documents) if _addon(pod) == addon} for addon in (PROXY, DNS)}
    return (PROXY in installed and not nodes[PROXY] >= set(scope.nodes)) or (DNS in installed and scope.pod_network and not nodes[DNS])


def has_just_started(pod: KubernetesObject, first_seen: dict[tuple[str, str], float], now: float) -> bool:
    """Whether a container may still crash. `first_seen` keeps when each run began at the latest, because its node's clock may be ahead."""
    for container in _containers(pod):
        started = container.get("state", {}).get("running", {}).get("startedAt")
        last = container.get("lastState", {}).get("terminated", {})
        has_crashed = last.get("exitCode") and last.get("startedAt") and last.get("finishedAt")
        lasted = epoch_seconds(last["finishedAt"]) - epoch_seconds(last["startedAt"]) if has_crashed else 0
        needed = STABLE + (lasted if 0 < lasted <= LONGEST_CRASH else 0)
        if started and now - first_seen.setdefault((pod["metadata"]["name"], started), min(now, epoch_seconds(started))) < needed:
            return True
    return False


def _replace_backed_off(kubectl: Kubectl, pods: Sequence[KubernetesObject], now: float) -> None:
    """The pods of NODE_DNS get to a node before its network. Until then their ConfigMap does not mount, and the kubelet's pause doubles, up to 2 minutes."""
    names = [
        f"pod/{pod['metadata']['name']}"
        for pod in pods
        if NODE_DNS_LABEL in pod["metadata"]["labels"]
        and pod["status"].get("phase") == "Pending"
        and condition(pod, "PodReadyToStartContainers").get("status") == "False"
        and now - epoch_seconds(pod["metadata"]["creationTimestamp"]) > BACKED_OFF
    ]
    if names:
        # Nothing runs in them. If this fails, they only start later.
        kubectl.attempt("delete", *names, "--namespace=kube-system", "--force", "--wait=false", seconds=LATE)


def wait(kubectl: Kubectl, scope: Scope, sleep: Callable[[float], None] = time.sleep, clock: Callable[[], float] = time.time) -> list[KubernetesObject]:
    """Return the pods that do not run at the deadline. A healthy cluster costs one request."""
    timeout = kubectl.deadline.seconds
    scheduling = kubectl.deadline.anew(min(SCHEDULING, timeout) if scope.new_nodes else 0)
    # A pod that starts just before the deadline still gets the time to prove that it runs.
    overtime = kubectl.deadline.anew(timeout + STABLE + LONGEST_CRASH)
    first_seen: dict[tuple[str, str], float] = {}
    failing: list[KubernetesObject] = []
    replaces = scope.new_nodes and scope.pod_network
    for _attempt in attempts(overtime, PAUSE, sleep, eager=True):
        documents = kubectl.within(max(timeout, LATE)).objects(*LISTING)
        pods = [pod for pod in scheduled_pods(documents) if pod["spec"]["nodeName"] in scope.nodes]
        failing = [pod for pod in pods if not is_ready(pod) and (_addon(pod) == PROXY or scope.pod_network or crashed([pod]))]
        starting = [pod for pod in pods if has_just_started(pod, first_seen, clock())]
        if replaces:
            _replace_backed_off(kubectl, failing, clock())
            replaces = False
        if failing and not kubectl.deadline.left:
            break
        if not (failing or starting or (scheduling.left and is_unscheduled(documents, scope))):
            break
    # CoreDNS is not ready without kube-proxy, so that comes first.
    return sorted(failing, key=lambda pod: _addon(pod) != PROXY)


def _last_lines(kubectl: Kubectl, pod: KubernetesObject) -> Iterator[str]:
    name = pod["metadata"]["name"]
    container = (crashed([pod]) or (name, ""))[1]
    arguments = ["logs", name, "--namespace=kube-system", f"--tail={SHOWN_LINES}", *([f"--container={container}"] if container else [])]
    result = kubectl.attempt(*arguments, seconds=LATE, late=True)
    if result.rc:
        yield f"no log of {name} ({result.stderr.strip()}): see /var/log/pods/kube-system_{name}_* on {pod['spec']['nodeName']}"
    yield from (f"log of {name}: {line}" for line in result.stdout.splitlines())


def report(kubectl: Kubectl, failing: Sequence[KubernetesObject]) -> str:
    """The message for the operator."""
    names = " and ".join(dict.fromkeys(PROXY if _addon(pod) == PROXY else "CoreDNS" for pod in failing))
    logs = [line for pod in failing[:SHOWN_PODS] for line in _last_lines(kubectl, pod)]
    return "\n  ".join([f"Pods of {names} are not ready after {kubectl.deadline.seconds:.0f} s:", *pod_troubles(failing), *logs])
