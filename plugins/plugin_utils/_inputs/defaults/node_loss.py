# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults that bound what a lost machine costs: the budget, DNS, the pods' way to the API, shutdowns and reservations."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import INCOMPLETE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import GRACE, PERIOD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_RECONFIGURE, RUN_REPAIR, abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.structure import parse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.new_defaults import switches_defaults_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection, off, on, remedy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import budget_checks, dns_and_api, reservations, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

BUDGETS = (20, 30, 40, 50)
SHOWN = 6


def _cluster(situation: Situation) -> Mapping[str, Any]:
    return situation.request.cluster or {}


def _members(situation: Situation) -> list[Node]:
    """What was found on the cluster's nodes, also on those that a restore replaces."""
    return [host.found for host in situation.nodes if host.found and (host.state in MEMBER_STATES or situation.is_taken_back(host))]


def _has_own_grace(situation: Situation) -> bool:
    return GRACE in timings.wanted_flags(situation, None)["controllerManager"]


def _archived_budget(situation: Situation) -> int | None:
    """The budget that the controller managers of an archive were set up for."""
    text = _cluster(situation).get("documents", {}).get("cluster") if situation.request.restoration else None
    flags = timings.flags_in(parse(text).get("controllerManager")) if text else {}
    is_ours = flags.get(PERIOD) == "1s" and GRACE in flags and not _has_own_grace(situation)
    return round(timings.detection(flags, situation.kubernetes_minor)) if is_ours else None


def _present_budget(situation: Situation) -> int | None:
    budgets = (found["heartbeats"]["budget"] for found in _members(situation) if "heartbeats" in found)
    return _archived_budget(situation) or min(filter(None, budgets), default=None)


def _best_budget(situation: Situation) -> tuple[int | None, str]:
    """The shortest budget that the cluster can keep, or why there is none."""
    if _has_own_grace(situation):
        return None, f"cluster_kubeadm_config has its own {GRACE}"
    # Also with one control plane, because `site` cannot lengthen the budget when others join.
    has_applications = any(map(budget_checks.runs_applications, situation.control_planes))
    # An older controller manager that was paused for longer than the budget marks healthy nodes as NotReady.
    is_cautious = has_applications or situation.kubernetes_minor < budget_checks.REREADS_LEASES_SINCE
    obstacle = "this version of Kubernetes has no shorter default"
    for budget in (one for one in BUDGETS[-1 if is_cautious else 0 :] if one < timings.detection({}, situation.kubernetes_minor)):
        if (problem := next(budget_checks.budget_problems(situation, budget), None)) is None:
            return budget, ""
        obstacle = f"the longest default, {budget} s, would be refused: {problem}"
    return None, obstacle


def _dns_obstacle(situation: Situation) -> str:
    wanting = replace(situation, inputs=replace(situation.inputs, dns_on_every_node=True))
    full = ["its pod does not fit beside the reservations"] if any(reservations.check_reservations(wanting)) else []
    problems = (f"it {problem.wrong}" for problem in dns_and_api.dns_problems(situation))
    lacks_proxy = situation.inputs.pod_network != "cilium" and dns_and_api.lacks_proxy(situation)
    unknown = [f"there is no kube-proxy: if its replacement implements trafficDistribution, write {dns_and_api.DNS_INPUT}: true"] if lacks_proxy else []
    return "; ".join([*problems, *full, *unknown, *_cluster(situation).get("dns_and_api", {}).get("dns_obstacles", ())])


def _has_dns(situation: Situation) -> bool:
    return bool(dns_and_api.dns_state(_cluster(situation)))


def _is_unfinished_build(situation: Situation) -> bool:
    """Whether the first run was killed after `kubeadm init`. The approver of kubelet certificates comes in its last step."""
    serving = [found["kubelet_serving"] for found in _members(situation)]
    return len(_cluster(situation).get("nodes", ())) == 1 and any(one["requested"] and not one["approver"] for one in serving)


def _dns(situation: Situation) -> bool:
    if _has_dns(situation):
        return not any(dns_and_api.dns_problems(situation))
    is_resumed = situation.request.procedure.gives_steps and not situation.inputs.kubeadm_defaults and _is_unfinished_build(situation)
    # Cilium's values depend on it, and a snapshot on a host does not tell before it is restored.
    is_unknown = situation.request.restoration is not None and not situation.request.cluster and bool(_present_budget(situation))
    return (switches_defaults_on(situation) or is_resumed or is_unknown) and not _dns_obstacle(situation)


def _endpoint_suits(situation: Situation) -> bool:
    """Cilium, which `none` may become, would no longer recognise the API servers in policies."""
    return situation.endpoint_type.floating and situation.inputs.pod_network not in ("cilium", "none") and _can_use_endpoint(situation)


def _pods_get_answers(situation: Situation) -> bool:
    """Only nodes are sure to have a route to pods. The pod networks that have a name masquerade what goes elsewhere; the owner's may not."""
    is_on_nodes = bool(situation.proxies) and all(proxy.node for proxy in situation.proxies)
    return is_on_nodes or situation.inputs.pod_network in POD_NETWORKS


def _can_use_endpoint(situation: Situation) -> bool:
    has_address = dns_and_api.endpoint(without_secrets(situation.inputs)) is not None
    return has_address and _pods_get_answers(situation) and dns_and_api.reconciler(situation.inputs.kubeadm_config) is None


def _pods_use_endpoint(situation: Situation) -> bool:
    """Whether they do now. An existing cluster is not switched unasked, since its NetworkPolicies and Prometheus may rely on the API servers' addresses."""
    cluster = _cluster(situation)
    if cluster.get("documents", {}).get("cluster"):
        return dns_and_api.lacks_reconciler(cluster) or bool(dns_and_api.own_target(cluster))
    return any(found.get("lacks_reconciler") for found in _members(situation))


def choose(situation: Situation) -> dict[str, Any]:
    return {
        "node_loss_budget": _best_budget(situation)[0] if switches_defaults_on(situation) else _present_budget(situation),
        "dns_on_every_node": _dns(situation),
        "pods_use_endpoint": _endpoint_suits(situation) if situation.is_new else _pods_use_endpoint(situation) and _can_use_endpoint(situation),
        "orderly_shutdown": not budget_checks.with_graceful_kubelet(situation),
    }


def _budget_protection(situation: Situation) -> Protection:
    name, wanted = "fast node failure detection", situation.inputs.node_loss_budget
    budget = wanted if situation.is_new else _present_budget(situation)
    is_set = situation.request.is_set(budget_checks.INPUT)
    best, obstacle = (None, "") if is_set else _best_budget(situation)
    if not budget:
        return off(name, f"a lost node's pods stay in their Services for about a minute; {remedy(situation, 'node_loss_budget', obstacle)}")
    if not is_set and any(budget_checks.budget_problems(situation, budget)):
        return off(name, f"{budget} s no longer suit this cluster, so healthy nodes could be marked NotReady; {RUN_RECONFIGURE}")
    return on(name, f"a lost node's pods leave their Services within {budget} s" + (f"; for {best} s, {RUN_RECONFIGURE}" if best and best < budget else ""))


def _dns_protection(situation: Situation) -> Protection:
    name = "DNS on every node"
    if _has_dns(situation) and _cluster(situation)["dns_and_api"].get("dns_is_ignored") and situation.inputs.pod_network != "cilium":
        return off(name, "your Cilium sends queries to any node; give it the value loadBalancer.serviceTopology")
    if dns_and_api.dns_state(_cluster(situation)) == INCOMPLETE and not situation.request.procedure.gives_steps:
        return off(name, f"its DaemonSet or the Service's setting is gone; {RUN_REPAIR}")
    if _has_dns(situation) or (situation.inputs.dns_on_every_node and (situation.course.initialise or _is_unfinished_build(situation))):
        return on(name, "a lost node costs the others no DNS query")
    return off(name, f"some DNS queries fail while a node with CoreDNS is lost; {remedy(situation, 'dns_on_every_node', _dns_obstacle(situation))}")


def _api_protection(situation: Situation) -> Iterator[Protection]:
    name = "pods use the endpoint"
    if situation.inputs.pods_use_endpoint and (situation.is_new or _pods_use_endpoint(situation)):
        yield on(name, "their connections to the API fail over with it")
    elif _endpoint_suits(situation):
        line = "" if situation.inputs.pods_use_endpoint else f" write {dns_and_api.API_INPUT}: true,"
        advice = f"let NetworkPolicies allow the endpoint,{line} and {RUN_RECONFIGURE}"
        yield off(name, f"their connections to a lost API server hang for up to 45 s; {advice}")


def _shutdown_protection(situation: Situation) -> Protection:
    name, installs = "orderly shutdown", situation.request.procedure.gives_steps
    lacking = [host for host in situation.nodes if host.found and not host.found.get("orderly_shutdown") and not (installs and host.in_run)]
    if situation.inputs.orderly_shutdown and not lacking:
        return on(name, "pods leave their Services before a node shuts down")
    obstacle = "cluster_kubelet_config has a shutdownGracePeriod instead" if budget_checks.with_graceful_kubelet(situation) else ""
    return off(name, f"requests fail while a node shuts down; {remedy(situation, 'orderly_shutdown', obstacle, situation.run_apply)}")


def _reservation_protection(situation: Situation) -> Protection:
    name, given = "reserved resources", kubeadm_patches.usable(situation.inputs.kubeadm_patches)
    # A member has its patches before `reconfigure` applies them.
    joined = {host for host in reservations.reserving(situation, given) if situation.hosts[host].state not in MEMBER_STATES}
    without = [(host, host.found) for host in situation.nodes if host.found and not host.found.get("reserved") and host.host not in joined]
    lacking = [(host, found) for host, found in without if reservations.of_kubelet(host, found, given)]
    if not lacking:
        return on(name, "pods cannot take the memory and CPU of the system, the kubelet and etcd")
    full = [host.host for host, found in lacking if reservations.lacks_room(host, found, given, situation)]
    obstacle = f"{abridged(full, SHOWN)} would have too little left for pods: make room there, and {RUN_RECONFIGURE}" if full else ""
    names = abridged([host.host for host, _found in lacking], SHOWN)
    return off(name, f"pods can starve the kubelet on {names}; {remedy(situation, 'reserve_resources', obstacle)}")


def protections(situation: Situation) -> Iterator[Protection]:
    yield _budget_protection(situation)
    yield _dns_protection(situation)
    yield from _api_protection(situation)
    yield _shutdown_protection(situation)
    yield _reservation_protection(situation)
