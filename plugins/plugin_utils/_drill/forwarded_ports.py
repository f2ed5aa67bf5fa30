# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a fault cost the clients of forwarded ports, from the records of application_client."""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS, Fault
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import host_port
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record, Request, beside, outage, windows

HEADS = ("", "forwarded ports", "address", "rounds", "median", "worst", "limit", "failed", "slow", "slowest")
LEGEND = "Seconds until backends answered new connections again."
# Before a planned move, forwarder-leaves of the role port_forwarder holds new connections back for up to so many seconds, while the open ones end.
HELD_BACK = {"active_router_drained": 1.5, "active_router_rebooted": 1.5}


class Figures(TypedDict):
    """One port in one round, by one client."""

    outage: float
    failed: int
    slow: int
    slowest: float


class Round(TypedDict):
    """What is kept of a round, by address and port."""

    measured: dict[str, list[Figures]]
    warnings: list[str]


def longest_wait(requests: Sequence[Request]) -> float:
    """Of a client that keeps trying. A short failover fails no connection, since a lost SYN is repeated; it only delays all of them."""
    answered, longest = max(one.end for one in requests), 0.0
    for one in reversed(requests):
        answered = answered if one.failed else min(answered, one.end)
        longest = max(longest, answered - one.start)
    return longest


def _figures(requests: Sequence[Request], events: Sequence[tuple[str, float]]) -> Figures:
    return Figures(
        outage=round(max(longest_wait(requests), *(outage(requests, window) for window in windows(events, requests))), 3),
        failed=sum(bool(one.failed) for one in requests),
        slow=sum(one.slow for one in requests),
        slowest=round(max(one.end - one.start for one in requests if not one.failed), 3),
    )


def of_round(by_host: Mapping[str, Sequence[Record]], events: Sequence[tuple[str, float]]) -> Round | None:
    """None without forwarded ports. A port that was silent before the fault says nothing about it: it may have no application yet."""
    kept = Round(measured={}, warnings=[])
    for host, records in by_host.items():
        began = next((one[1] for one in records if one[0] == "b"), -math.inf)
        for number, (address, port, protocol) in enumerate(entry for one in records if one[0] == "f" for entry in one[2]):
            name = host_port(address, port)
            requests = sorted((Request(*one[1:]) for one in records if one[0] == f"f{number}"), key=lambda one: one.start)
            served = [index for index, one in enumerate(requests) if one.start < began and not one.failed]
            if served:
                kept["measured"].setdefault(name, []).append(_figures(requests[served[-1] :], events))
            elif not protocol:
                kept["warnings"].append(f"port {port} was not measured: if it speaks HTTP or TLS, add it to drill_http_ports or drill_tls_ports")
            else:
                reason = next((one.failed for one in requests if one.failed), "the client ended early")
                kept["warnings"].append(f"{name} was not measured from {host}: it did not answer before the fault ({reason})")
    return kept if any(kept.values()) else None


def summary(kept: Round) -> str:
    """A round in one line."""
    return "; ".join(f"{name} {one['outage']:.2f} s, {one['failed']} failed" for name, seen in kept["measured"].items() for one in seen) or "not measured"


def of_fault(fault: Fault, rounds: Sequence[Round], budget: float) -> dict[str, dict[str, Any]]:
    """Each port over all rounds of a fault. A round counts as the worst of its clients saw it."""
    limit = None if fault.load else budget + HELD_BACK.get(fault.name, 0)
    ports: dict[str, dict[str, Any]] = {}
    for name in dict.fromkeys(name for kept in rounds for name in kept["measured"]):
        seen = [kept["measured"][name] for kept in rounds if name in kept["measured"]]
        outages = [max(one["outage"] for one in clients) for clients in seen]
        every = [one for clients in seen for one in clients]
        ports[name] = {
            "rounds": len(seen),
            "median": round(statistics.median(outages), 3),
            "worst": max(outages),
            "failed": max(one["failed"] for one in every),
            "slow": max(one["slow"] for one in every),
            "slowest": max(one["slowest"] for one in every),
            "limit": limit,
            "held": limit is None or max(outages) <= limit,
        }
    return ports


def problems(ports: Mapping[str, Mapping[str, Any]]) -> Iterator[str]:
    """Of one fault."""
    for name, one in ports.items():
        if not one["held"]:
            yield f"at {name}, an outage of {beside(one['worst'], one['limit'])} s is more than {one['limit']:g} s"


def cells(faults: Mapping[str, Mapping[str, Mapping[str, Any]]]) -> list[tuple[str, ...]]:
    """The rows below HEADS."""
    return [
        (
            *("✓" if one["held"] else "✗", FAULTS[fault].title, name, str(one["rounds"])),
            *(f"{one['median']:.2f}", beside(one["worst"], one["limit"]), "" if one["limit"] is None else f"{one['limit']:.2f}"),
            *(str(one["failed"]), str(one["slow"]), f"{one['slowest']:.2f}"),
        )
        for fault, ports in faults.items()
        for name, one in ports.items()
    ]
