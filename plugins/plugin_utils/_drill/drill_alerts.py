# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which alerts a fault must raise, and what Prometheus has made of it."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.prometheus import Prometheus

HOST, PROXY, BACKEND, NOT_READY = "QuorumHostDown", "QuorumProxyDown", "QuorumProxyBackendDown", "QuorumAPIServerNotReady"
MEMBER, AT_RISK, NO_LEADER, API_DOWN = "QuorumEtcdMemberDown", "QuorumEtcdQuorumAtRisk", "QuorumEtcdNoLeader", "QuorumAPIDown"
DUPLICATED, SLOW_DISK = "QuorumVirtualIPDuplicated", "QuorumEtcdSlowDisk"
# A round begins and ends without these. A slow disk may be the normal state.
OF_FAULTS = frozenset({HOST, PROXY, BACKEND, NOT_READY, MEMBER, AT_RISK, NO_LEADER, API_DOWN, DUPLICATED, "QuorumVirtualIPMissing", "QuorumEndpointDown"})
# Seconds: the limit of the module drill_fault.
LONGEST_HOLD = 600
# The limit of this fault holds only for its usual length: after half a minute without etcd, an API server stops answering from its cache. Its alerts
# therefore get an additional round, whose outage is reported but has no limit.
UNLIMITED, UNLIMITED_ROUND = "etcd_without_quorum", 0
HEADS = ("", "fault", "outage", "alert", "fired", "cleared")
LEGEND = "In seconds: fired after the fault began, cleared after it was reverted. ! marks an unexpected alert."


class Expectation(NamedTuple):
    required: frozenset[str] = frozenset()
    possible: frozenset[str] = frozenset()
    """Those that are true of the fault if the recovery takes long enough."""


class Fired(TypedDict):
    """An alert in one round."""

    alert: str
    required: bool
    expected: bool
    fired: int | None
    """Seconds after the fault began."""
    cleared: int | None
    """Seconds after it was reverted."""


def watched_round(fault: str) -> int:
    """The number of the round that lasts until the fault's alerts are due."""
    return UNLIMITED_ROUND if fault == UNLIMITED else 1


def expectation(fault: str, by_command: bool, on_control_plane: bool, stacked_members: int, own_proxies: bool) -> Expectation:
    """A fault that systemd or the kubelet repairs at once requires no alert. Neither does a reboot, unless a command keeps the machine off."""
    member = {MEMBER, *([AT_RISK] if stacked_members <= 4 else [])} if stacked_members > 2 else {NO_LEADER, API_DOWN} if stacked_members else set()
    api_server = {NOT_READY, BACKEND}
    daemons = {PROXY, *(api_server | member if on_control_plane else ())}
    machine = {HOST, *daemons} - {PROXY, NOT_READY}
    nothing: set[str] = set()
    required, possible = {
        **dict.fromkeys(("haproxy_killed", "keepalived_killed"), (nothing, {PROXY})),
        **dict.fromkeys(("haproxy_hung", "active_router_drained"), ({PROXY}, nothing)),
        **dict.fromkeys(("api_server_killed", "api_server_restarted", "api_server_slow"), (nothing, api_server)),
        **dict.fromkeys(("active_router_cut_off", "cable_pulled"), (machine, daemons)),
        **dict.fromkeys(("active_router_powered_off", "active_router_rebooted"), (machine if by_command else nothing, machine | daemons)),
        **{name: (nothing, machine | daemons) for name, one in FAULTS.items() if one.lasts},
        "active_router_frozen": (machine if by_command else daemons, daemons),
        "api_server_hung": (api_server, nothing),
        "api_servers_overloaded": (nothing, {API_DOWN, *api_server}),
        "control_plane_starved": (nothing, {HOST, PROXY, SLOW_DISK, *api_server, *member}),
        "etcd_leader_killed": (nothing, api_server | member),
        "etcd_leader_frozen": (api_server | member, nothing),
        "etcd_without_quorum": ({NO_LEADER, API_DOWN, *api_server}, member),
        "etcd_disk_slow": ({SLOW_DISK}, api_server | member),
        "vrrp_blocked": ({DUPLICATED}, nothing),
    }.get(fault, (nothing, nothing))
    unmonitored = nothing if own_proxies else {PROXY, BACKEND, DUPLICATED, *([] if on_control_plane else [HOST])}
    return Expectation(frozenset(required - unmonitored), frozenset(possible - required))


def _wait_until_quiet(prometheus: Prometheus, alerts: Collection[str], seconds: float) -> list[str]:
    """Return those that are still active."""
    for _attempt in attempts(Deadline(seconds), 1.0):
        active = sorted(prometheus.active() & set(alerts))
        if not active:
            break
    return active


def hold_for(prometheus: Prometheus, required: Collection[str], patience: float) -> float:
    """Return how long a fault must last for these alerts. Raises RefusedValue if this Prometheus could not show that the fault raised them."""
    targets, delays = prometheus.targets(), prometheus.delays()
    advice = "load the files that `ansible-playbook quorum.kubeadm.monitoring` writes"
    if not targets:
        raise RefusedValue(f"{prometheus.url} does not scrape the cluster {prometheus.cluster}: {advice}")
    if not OF_FAULTS & set(delays):
        raise RefusedValue(f"{prometheus.url} does not have the alert rules: {advice}")
    if slow := [alert for alert in sorted(required) if delays.get(alert, 0) > LONGEST_HOLD]:
        raise RefusedValue(f"{listed(slow)} would need a fault of more than {LONGEST_HOLD} s: shorten the rule's `for`, or choose other drill_faults")
    if active := _wait_until_quiet(prometheus, {*OF_FAULTS, *required}, patience):
        raise RefusedValue(f"{listed(active)}: active in {prometheus.url} without a fault. Resolve that first; see docs/operations/alerts.md")
    return max((delays.get(alert, 0) for alert in required), default=0)


def observed(firing: Mapping[str, Sequence[float]], expected: Expectation, began: float, reverted: float, end: float) -> list[Fired]:
    """Leaves out what was firing before the fault, such as a watchdog."""
    raised = {alert: times for alert, times in firing.items() if times[0] > began}
    return [
        Fired(
            alert=alert,
            required=alert in expected.required,
            expected=alert in expected.required | expected.possible,
            fired=round(raised[alert][0] - began) if alert in raised else None,
            cleared=round(raised[alert][-1] + 1 - reverted) if alert in raised and raised[alert][-1] + 1 <= end else None,
        )
        for alert in sorted({*raised, *expected.required})
    ]


def watch(prometheus: Prometheus, expected: Expectation, events: Mapping[str, float], patience: float) -> list[Fired]:
    """After a round: wait until its alerts have cleared, and read their history."""
    _wait_until_quiet(prometheus, OF_FAULTS | expected.required, patience)
    # Whole seconds, the last of which is after that answer.
    start, end = int(events["begin"]), int(time.time()) + 1
    return observed(prometheus.firing(start, end), expected, events["begin"], events.get("mended", end), end)


def has_limit(kept: Mapping[str, Any]) -> bool:
    """Whether a round's figures count for its fault. A lost write always does."""
    return (kept["fault"], kept["repeat"]) != (UNLIMITED, UNLIMITED_ROUND) or any(one["lost_writes"] for one in kept["figures"].values())


def problem_of(one: Fired) -> str:
    if one["fired"] is None:
        return f"{one['alert']} did not fire"
    return f"{one['alert']} did not clear" if one["required"] and one["cleared"] is None else ""


def cells(rounds: Iterable[Mapping[str, Any]]) -> list[tuple[str, ...]]:
    """The rows below HEADS, of the rounds whose alerts were watched."""
    rows: list[tuple[str, ...]] = []
    for kept in sorted((one for one in rounds if "alerts" in one), key=lambda one: list(FAULTS).index(one["fault"])):
        first = (FAULTS[kept["fault"]].title, f"{max((figures['outage'] for figures in kept['figures'].values()), default=0):.2f}")
        if not kept["alerts"]:
            rows.append(("✓", *first, "none", "", ""))
        for number, one in enumerate(kept["alerts"]):
            seconds = ("never", "") if one["fired"] is None else (str(one["fired"]), "not yet" if one["cleared"] is None else str(one["cleared"]))
            rows.append(("✗" if problem_of(one) else "✓" if one["expected"] else "!", *(("", "") if number else first), one["alert"], *seconds))
    return rows
