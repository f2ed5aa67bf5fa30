# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run CoreDNS on every node beside kubeadm's Deployment, or stop doing so."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import daemon_rollout, dns_spread
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import FORMER_DISTRIBUTION, NODE_DNS_LABEL, PAUSE, scheduled_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import pod_requests
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, Reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.api_service import apply, dry_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import DAEMON_SET, DEPLOYMENT, SERVICE, Objects, annotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import NAMED, Load, pod_demands

TOPOLOGY = ("service.kubernetes.io/topology-mode", "service.kubernetes.io/topology-aware-hints")
BUDGETS = "/apis/policy/v1/namespaces/kube-system/poddisruptionbudgets"
ONLY_THE_DEPLOYMENT = f"add {{key: {NODE_DNS_LABEL}, operator: DoesNotExist}} to the matchExpressions of its selector"


def obstacles(live: Objects, budgets: Iterable[KubernetesObject]) -> Iterator[str]:
    """The owner's settings that do not work together with the DaemonSet."""
    pod, labels = live[DEPLOYMENT]["spec"]["template"]["spec"], known.daemon_set(live[DEPLOYMENT])["spec"]["template"]["metadata"]["labels"]
    if DAEMON_SET in live:
        yield f"{DAEMON_SET} is not the collection's: delete it"
    if pod.get("hostNetwork") or any(port.get("hostPort") for container in pod["containers"] for port in container.get("ports", [])):
        yield f"{DEPLOYMENT} uses ports of the host, which two pods cannot share: remove hostNetwork and hostPort"
    for term in pod.get("affinity", {}).get("podAntiAffinity", {}).get("requiredDuringSchedulingIgnoredDuringExecution", []):
        if selects(term.get("labelSelector"), labels) and "pod-template-hash" not in term.get("matchLabelKeys", []):
            yield f"{DEPLOYMENT} has a required anti-affinity that would leave it no node: {ONLY_THE_DEPLOYMENT}"
    for name in TOPOLOGY:
        if (annotation(live[SERVICE], name) or "").lower() == "auto":
            yield f"{SERVICE} has the annotation {name}, which overrides trafficDistribution: remove it"
    for budget in budgets:
        # These two forms need the scale subresource, which a DaemonSet lacks.
        spec = budget["spec"]
        if selects(spec.get("selector"), labels) and ("maxUnavailable" in spec or isinstance(spec.get("minAvailable"), str)):
            yield f"PodDisruptionBudget kube-system/{budget['metadata']['name']} cannot count a DaemonSet's pods, and would block drains: {ONLY_THE_DEPLOYMENT}"


def _full_nodes(loads: Mapping[str, Load], deployment: KubernetesObject) -> Iterator[str]:
    """The pod is critical, so the scheduler would evict others for it."""
    needed = pod_requests(deployment["spec"]["template"]["spec"])
    if full := [name for name, load in loads.items() if any(max(free, 0) < needed.get(resource, 0) for resource, free in load["free"].items())]:
        names = ", ".join(full[:NAMED]) + (f" and {len(full) - NAMED} more" if len(full) > NAMED else "")
        yield f"its pod would preempt others on {names}: move pods away, or lower the requests of {DEPLOYMENT}"


def against_default(kubectl: Kubectl, live: Objects, loads: Mapping[str, Load]) -> list[str]:
    """Why a cluster that lacks the DaemonSet should not get it unasked."""
    if absent := [str(which) for which in (DEPLOYMENT, SERVICE) if which not in live]:
        return [f"the cluster lacks kubeadm's {' and '.join(absent)}"]
    pod = live[DEPLOYMENT]["spec"]["template"]["spec"]
    found = [*obstacles(live, kubectl.pages(BUDGETS)), *_full_nodes(loads, live[DEPLOYMENT])]
    is_required = "requiredDuringSchedulingIgnoredDuringExecution" in pod.get("affinity", {}).get("nodeAffinity", {})
    if is_required or set(pod.get("nodeSelector", {})) - {"kubernetes.io/os"}:
        found.append(f"{DEPLOYMENT} is bound to certain nodes: if all nodes reach your name servers, write cluster_dns_on_every_node: true")
    if found:
        return found
    try:
        apply(kubectl, [known.daemon_set(live[DEPLOYMENT])], check_mode=True)
    except KubectlError as error:
        return [f"the API server does not accept {DAEMON_SET}: {error}"]
    return []


def _distribute(kubectl: Kubectl, value: str | None, former: str | None, check_mode: bool) -> None:
    """To addon_edits these are edits like the owner's, so it puts them back after kubeadm."""
    patch = json.dumps({"metadata": {"annotations": {FORMER_DISTRIBUTION: former}}, "spec": {"trafficDistribution": value}})
    kubectl.within()("patch", *SERVICE.arguments, "--type=merge", f"--field-manager={known.MANAGER}", "--patch", patch, *dry_run(check_mode))


def _pods(kubectl: Kubectl) -> list[KubernetesObject]:
    return kubectl.within().objects("get", "pods", "--namespace=kube-system", f"--selector={NODE_DNS_LABEL}")


def wait_for_rollout(kubectl: Kubectl, daemon_set: Reference) -> None:
    """The pod tolerates every taint, so each Linux node that is down has one, or is about to get it."""
    down = sum(bool(cluster_wait.unready(node)) for node in kubectl.pages("/api/v1/nodes"))
    with daemon_rollout.passing_over(kubectl, daemon_set, down):
        missing = daemon_rollout.wait(kubectl, daemon_set, down)
    if missing:
        raise Refused(cluster_wait.report(cluster_wait.explain(kubectl, missing), kubectl.deadline.seconds))


def install(kubectl: Kubectl, live: Objects, waits: bool, check_mode: bool) -> bool:
    """Return whether anything changed."""
    if absent := [str(which) for which in (DEPLOYMENT, SERVICE) if which not in live]:
        raise Refused(f"cluster_dns_on_every_node needs kubeadm's {' and '.join(absent)}: run `ansible-playbook quorum.kubeadm.repair`, or write false")
    if not annotation(live.get(DAEMON_SET, {}), known.TEMPLATE_HASH):
        loads = pod_demands(kubectl.pages("/api/v1/nodes"), kubectl.pages("/api/v1/pods", ACTIVE))["nodes"]
        if found := [*obstacles(live, kubectl.pages(BUDGETS)), *_full_nodes(loads, live[DEPLOYMENT])]:
            raise Refused("\n- ".join(["CoreDNS cannot run on every node:", *found]))
    differs = known.dns_state(live) != known.CURRENT
    if differs:
        apply(kubectl, [known.daemon_set(live[DEPLOYMENT])], check_mode)
    if waits and not check_mode:
        wait_for_rollout(kubectl.within(), DAEMON_SET)
    if differs:
        now, former = live[SERVICE]["spec"].get("trafficDistribution", ""), annotation(live[SERVICE], FORMER_DISTRIBUTION)
        _distribute(kubectl, known.SAME_NODE, former if now == known.SAME_NODE and former is not None else now, check_mode)
    return differs


def remove(kubectl: Kubectl, live: Objects, check_mode: bool) -> bool:
    """Return whether anything changed."""
    is_ours, former = annotation(live.get(DAEMON_SET, {}), known.TEMPLATE_HASH), annotation(live.get(SERVICE, {}), FORMER_DISTRIBUTION)
    if is_ours and not live.get(DEPLOYMENT, {}).get("status", {}).get("availableReplicas"):
        raise Refused(f"{DEPLOYMENT} has no available pod, so DNS could stop without {DAEMON_SET}: scale the Deployment up, or delete the DaemonSet yourself")
    if former is not None:
        now = live[SERVICE]["spec"].get("trafficDistribution")
        _distribute(kubectl, (former or None) if now == known.SAME_NODE else now, None, check_mode)
    if is_ours:
        kubectl.within()("delete", *DAEMON_SET.arguments, "--ignore-not-found", *dry_run(check_mode))
    # Until now it did not matter whether the Deployment's pods share a node.
    if is_ours and not check_mode and wait_until(lambda: not scheduled_pods(_pods(kubectl)), kubectl.deadline.anew(), PAUSE):
        dns_spread.spread(kubectl.within(), new_nodes=False)
    return bool(known.dns_state(live))
