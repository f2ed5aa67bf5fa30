# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timings that follow from the budget for a lost node, and how a running cluster comes to them. Times are seconds.

A controller manager sees the last heartbeat up to one monitor period late, and then waits for the grace period. So kubelets have to report more often before
any controller manager waits less, and controller managers have to wait longer before any kubelet reports less often. Each step is decided by the nodes' files.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import scalar
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.durations import duration
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import (
    CONTROLLER_FLAGS,
    DEFAULT_LEASE,
    DEFAULT_TIMEOUT,
    DEFAULT_TOLERATION,
    ELECTION,
    GRACE,
    LEASE,
    PERIOD,
    TIMEOUT,
    TOLERATIONS,
    Heartbeats,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Flags = Mapping[str, str]

# From NotReady through EndpointSlices to kube-proxy's rules.
PROPAGATION = 1
# A controller manager that outlives an outage of the API blames the nodes for it. Below this grace period it has to give up sooner than by default.
DEFAULT_ELECTIONS_FROM = 16
SHORT_ELECTION = dict(zip(ELECTION, ("7s", "5s", "1s"), strict=True))


def seconds(flags: Flags, name: str, default: float) -> float:
    """The value of a flag that takes a duration."""
    given = duration(str(flags.get(name)))
    return default if given is None else given


def grace_of(flags: Flags, minor: int) -> float:
    return seconds(flags, GRACE, 50 if minor >= 32 else 40)


def detection(flags: Flags, minor: int) -> float:
    """How long a lost node's pods stay in their Services at most."""
    period = seconds(flags, PERIOD, 5) or 5
    return -(-grace_of(flags, minor) // period) * period + period + PROPAGATION


def toleration_of(flags: Flags) -> int:
    given = flags.get(TOLERATIONS[0], "")
    return int(given) if given.isdecimal() else DEFAULT_TOLERATION


def flags_in(component: Mapping[str, Any] | None) -> dict[str, str]:
    flags = (component or {}).get("extraArgs") or []
    # A mapping until v1beta3.
    return dict(flags) if isinstance(flags, Mapping) else {flag["name"]: str(flag.get("value", "")) for flag in flags}


def _ours(budget: int, own: Mapping[str, Flags], minor: int) -> dict[str, Flags]:
    period = seconds(own["controllerManager"], PERIOD, 1) or 1
    monitor = {GRACE: f"{max(0, (budget - PROPAGATION) // period - 1) * period:g}s", PERIOD: "1s"}
    is_short = grace_of({**monitor, **own["controllerManager"]}, minor) < DEFAULT_ELECTIONS_FROM
    # The three depend on each other, so one of the owner's leaves all to the owner.
    elections = {name: SHORT_ELECTION if is_short and set(ELECTION).isdisjoint(flags) else {} for name, flags in own.items()}
    return {"controllerManager": {**monitor, **elections["controllerManager"]}, "scheduler": elections["scheduler"]}


def wanted_flags(situation: Situation, budget: int | None) -> dict[str, Flags]:
    """The flags of the components with a budget, the owner's over ours."""
    own = {name: flags_in(situation.inputs.kubeadm_config.get(name)) for name in ("controllerManager", "scheduler")}
    ours = _ours(budget, own, situation.kubernetes_minor) if budget else {}
    return {name: {**ours.get(name, {}), **flags} for name, flags in own.items()}


def _our_lease(budget: int | None) -> int:
    """A kubelet renews its Lease after a quarter of this, and gives up a request after all of it at most. Both together have to fit into the grace period."""
    return min(max(1, 2 * (budget - 2) // 3), DEFAULT_LEASE) if budget else DEFAULT_LEASE


def lease_of(budget: int | None, host: Host) -> int:
    return int(host.inputs.kubelet_config.get(LEASE, _our_lease(budget))) or DEFAULT_LEASE


class Step(NamedTuple):
    """What this run sets up."""

    budget: int | None
    """The budget of the kubelets, which is the former one while they wait for the controller managers."""
    lease: int | None = None
    """The longest Lease that a kubelet may get meanwhile."""
    flags: Flags | None = None
    """The flags that the controller managers keep while they wait for kubelets."""
    awaited: tuple[str, ...] = ()
    """The hosts that have to change before the next step."""


def _running(situation: Situation) -> dict[str, Heartbeats]:
    return {host.host: host.found["heartbeats"] for host in situation.nodes if host.found and host.state in MEMBER_STATES and "heartbeats" in host.found}


def running_flags(situation: Situation) -> dict[str, Flags]:
    """The timings of each control plane that was seen, by host."""
    return {host: one["flags"] for host, one in _running(situation).items() if one["flags"] is not None}


def _unseen(situation: Situation, by_config_map: bool) -> set[str]:
    """The cluster's nodes whose kubelets were not read. `by_config_map`: without those that kubelet-config gives the wanted Lease."""
    cluster, budget = situation.request.cluster, situation.inputs.node_loss_budget
    known = {node["name"] for node in cluster["nodes"]} if cluster else set()
    stored = scalar(cluster["documents"]["kubelet"] or "", LEASE) if cluster and by_config_map else None
    return {host.host for host in situation.nodes if host.found is None and host.name in known and stored != str(lease_of(budget, host))}


def step(situation: Situation) -> Step:
    """The next step towards the inventory's budget."""
    budget, running = situation.inputs.node_loss_budget, _running(situation)
    former = [one for one in running.values() if one["budget"]]
    if not budget and not former:
        return Step(None)
    minor = situation.kubernetes_minor
    grace = grace_of(wanted_flags(situation, budget)["controllerManager"], minor)
    controllers = running_flags(situation)
    differing = {host for host, one in running.items() if (one["budget"], one["lease"]) != (budget or 0, lease_of(budget, situation.hosts[host]))}
    impatient = tuple(host for host, flags in controllers.items() if grace_of(flags, minor) < grace)
    if impatient and former and differing:
        quickest = min(one["budget"] for one in former)
        return Step(quickest, lease=max(one["lease"] for one in former if one["budget"] == quickest), awaited=impatient)
    # A restore has no controller manager to go by.
    kept: Flags = min(controllers.values(), key=lambda flags: grace_of(flags, minor), default={})
    unseen = _unseen(situation, by_config_map=not controllers)
    slow = tuple(host.host for host in situation.nodes if host.host in differing or host.host in unseen)
    if slow and grace_of(kept, minor) > grace:
        return Step(budget, flags={name: kept[name] for name in CONTROLLER_FLAGS if name in kept}, awaited=slow)
    return Step(budget)


def needs_another_step(situation: Situation) -> bool:
    """Whether something is deferred that this run can go on to."""
    awaited = step(situation).awaited
    return bool(awaited) and all(situation.hosts[host].in_run for host in awaited)


def with_flags(configuration: dict[str, Any], situation: Situation) -> dict[str, Any]:
    """A ClusterConfiguration that has the owner's flags, with those of this step."""
    now, document = step(situation), dict(configuration)
    for name, flags in wanted_flags(situation, situation.inputs.node_loss_budget).items() if now.budget or now.awaited else ():
        component = document.get(name) or {}
        there = component.get("extraArgs") or []
        added: Flags = {flag: value for flag, value in flags.items() if flag not in flags_in(component)}
        if name == "controllerManager" and now.flags is not None:
            there, added = [flag for flag in there if flag["name"] not in CONTROLLER_FLAGS], now.flags
        if added or component.get("extraArgs"):
            document[name] = {**component, "extraArgs": [*there, *({"name": flag, "value": value} for flag, value in added.items())]}
    return document


def _shorter_timeout(lease: int) -> dict[str, str]:
    """The fields that halve the timeout of a heartbeat.

    A slow API server can store one heartbeat at once, answer it just in time, and leave the next unanswered. So two timeouts have to fit into the grace period.
    """
    timeout = lease / 2
    if timeout >= DEFAULT_TIMEOUT:
        return {}
    # Without the second field, the kubelet would also write its whole status that often.
    return {TIMEOUT: f"{timeout:g}s", "nodeStatusReportFrequency": "5m0s"}


def kubelet_fields(situation: Situation) -> dict[str, Mapping[str, Any]]:
    """The fields of each kubelet in this step, the owner's included, by host."""
    now = step(situation)
    if not now.budget:
        return {host.host: host.inputs.kubelet_config for host in situation.nodes}
    leases = {host.host: min(filter(None, (lease_of(now.budget, host), now.lease))) for host in situation.nodes}
    timeout = _shorter_timeout(min(_our_lease(now.budget), now.lease or DEFAULT_LEASE))
    return {host.host: {**timeout, **host.inputs.kubelet_config, LEASE: leases[host.host]} for host in situation.nodes}


def quicker_sync(kube_proxy: Mapping[str, Any]) -> dict[str, Any]:
    """The fields that a budget adds to a KubeProxyConfiguration.

    A lost node changes several EndpointSlices, and by default all but the first wait for a second. Not for IPVS, which goes through all Services each time.
    """
    mode = kube_proxy.get("mode") or "iptables"
    return {mode: {"minSyncPeriod": "100ms"}} if mode in ("iptables", "nftables") else {}


def kubelet_drift(host: str, plan: Mapping[str, Any], found: Mapping[str, Any]) -> list[tuple[str, str, str, str]]:
    """Subject, host, what is there and what is wanted, if the kubelet's drop-in is for another budget."""
    there, wanted = (f"{budget}s" if budget else "" for budget in (found.get("heartbeats", {}).get("budget"), plan["inputs"].get("node_loss_budget")))
    there += "" if found.get("heartbeats", {}).get("script", True) else ", without the script for a slow API server"
    return [("kubelet node-loss budget", host, there, wanted)] if there != wanted and host not in plan.get("etcd_hosts", ()) else []
