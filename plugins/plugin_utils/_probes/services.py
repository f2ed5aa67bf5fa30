# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which Services were without a ready endpoint, by the records of service_watch."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.service_watch import BREAK, DOWN, GONE, READY, TERMINATING
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.dead_endpoints import dead_endpoints
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Span, joined
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.periods import Period, gaps, in_short, period, when
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import Visit

SHOWN = 10
NAMED = 5
# Each state, with the time at which it began.
History = list[tuple[float, int]]


class Outage(Period):
    """A time without a ready endpoint. `began` and `seconds` are of the part in which no terminating one served either."""

    service: str
    not_ready_seconds: float
    down_during: list[str]
    """Those of `visit` that belong to that part."""
    down_at_end: bool
    ongoing: bool
    exact: bool
    """Whether all of it was observed."""
    machine_off: NotRequired[str]
    """If given, the time is instead one with a ready endpoint on this node, which was off."""


class Services(TypedDict):
    """The module procedure_report describes the keys."""

    observed: bool
    complete: bool
    problem: str
    outages: list[Outage]
    unobserved: list[Period]
    from_start: list[str]
    removed: list[str]


def _histories(changes: Iterable[Record]) -> dict[str, History]:
    found: dict[str, History] = defaultdict(list)
    for kind, moment, _version, states, *_live in changes:
        for key, state in ({**dict.fromkeys(found, GONE), **states} if kind == "i" else states).items():
            before, was = found[key][-1] if found[key] else (moment, None)
            if state != was:
                found[key].append((max(moment, before), state))
    return found


def _without(history: History, wanted: int, end: float) -> Iterator[Span]:
    """When a Service was in a lesser state, once it had been ready. Its deletion counts only if it came back."""
    was_ready = False
    for (start, state), (until, following) in zip(history, [*history[1:], (end, None)]):
        was_ready = was_ready or state == READY
        if was_ready and state < wanted and (state, following) != (GONE, None):
            yield start, until


def _outages(name: str, families: Sequence[History], end: float, blind: Sequence[Span], visits: Sequence[Visit]) -> Iterator[Outage]:
    down = joined(span for history in families for span in _without(history, TERMINATING, end))
    for span in joined(span for history in families for span in _without(history, READY, end)):
        whole = period(span, visits)
        parts = [part for part in down if span[0] <= part[0] <= span[1]]
        yield {
            "ended": whole["ended"],
            "visit": whole["visit"],
            "service": name,
            "began": period(min(parts, default=span), ())["began"],
            "seconds": round(sum(until - start for start, until in parts), 3),
            "not_ready_seconds": whole["seconds"],
            "down_during": list(dict.fromkeys(host for part in parts for host in period(part, visits)["visit"])),
            "down_at_end": span[1] == end and any(history[-1][1] == DOWN and any(state == READY for _start, state in history) for history in families),
            "ongoing": span[1] == end and any(history[-1][1] in (DOWN, TERMINATING) for history in families),
            "exact": _was_observed(span, blind),
        }


def _was_observed(span: Span, blind: Sequence[Span]) -> bool:
    return not any(start <= span[1] and span[0] <= until + BREAK for start, until in blind)


def _on_machines_off(records: Sequence[Record], off: Mapping[str, Span], blind: Sequence[Span], visits: Sequence[Visit]) -> Iterator[Outage]:
    for (name, node), span in sorted(dead_endpoints(records, off).items()):
        whole = period(span, visits)
        yield {
            **whole,
            "service": name,
            "not_ready_seconds": 0.0,
            "down_during": whole["visit"],
            "down_at_end": False,
            "ongoing": False,
            "exact": _was_observed(span, blind),
            "machine_off": node,
        }


def services(records: Sequence[Record], visits: Sequence[Visit], until: float, off: Mapping[str, Span] | None = None) -> Services:
    """Join what all clients have seen. `until`: when the last of them stopped measuring. `off`: when each node rebooted."""
    # Resource versions give the order, whatever the clocks say and however late a client was told.
    changes = sorted((one for one in records if one[0] in ("i", "e")), key=lambda one: (one[2], one[1]))
    if not changes:
        problem = next((one[2] for one in records if one[0] == "f"), "no client has read the EndpointSlices")
        return Services(observed=False, complete=False, problem=problem, outages=[], unobserved=[], from_start=[], removed=[])
    seen = [(one[1], one[2]) for one in records if one[0] == "a"]
    blind = list(gaps(seen or [(changes[0][1], changes[0][1])], visits, until))
    end = max([*(span[1] for span in seen), *(one[1] for one in changes)])
    named: dict[str, list[History]] = defaultdict(list)
    for key, history in sorted(_histories(changes).items()):
        named[key.split()[0]].append(history)
    removed = {name for name, families in named.items() if all(history[-1][1] == GONE for history in families)}
    at_first = {key.split()[0] for key in changes[0][3]} - {key.split()[0] for key, state in changes[0][3].items() if state == READY}
    never = {name for name, families in named.items() if all(state != READY for history in families for _start, state in history)}
    outages = [one for name, families in named.items() for one in _outages(name, families, end, blind, visits)]
    return Services(
        observed=True,
        complete=not blind,
        problem="",
        outages=sorted([*outages, *_on_machines_off(records, off or {}, blind, visits)], key=lambda one: one["began"]),
        unobserved=[period(span, visits) for span in blind],
        from_start=sorted(at_first | (never - removed)),
        removed=sorted(removed - never),
    )


def _line(one: Outage) -> str:
    down, not_ready = f"{one['seconds']:.1f} s", f"{one['not_ready_seconds']:.1f} s"
    if "machine_off" in one:
        what = f"kept an endpoint on {one['machine_off']}, which was off, for {down} {when(one)}."
    elif not one["seconds"] and one["not_ready_seconds"]:
        what = f"had only terminating endpoints for {not_ready} {when(one)}."
    else:
        part = Period(began=one["began"], ended=one["ended"], seconds=one["seconds"], visit=one["down_during"])
        what = f"was down for {down} {when(part)}" + ("." if down == not_ready else f" ({not_ready} without a ready endpoint).")
    ongoing = " It was still down at the end." if one["down_at_end"] else " It still had no ready endpoint at the end." if one["ongoing"] else ""
    return f"Service {one['service']} {what}{ongoing}{'' if one['exact'] else ' Not all of that time was observed.'}"


def service_lines(found: Services) -> Iterator[str]:
    """At most SHOWN outages, those that have not ended and the longest first."""
    if not found["observed"]:
        yield f"Services were not observed: {found['problem']}."
        return
    outages = sorted(found["outages"], key=lambda one: (not one["ongoing"], -one["seconds"]))
    yield from map(_line, outages[:SHOWN])
    if rest := outages[SHOWN:]:
        names = abridged(list(dict.fromkeys(one["service"] for one in rest)), NAMED)
        yield f"And {len(rest)} more, for up to {max(one['seconds'] for one in rest):.1f} s: {names}. The JSON result has all."
    if any("machine_off" in one for one in outages):
        yield "Requests to a machine that is off fail. cluster_orderly_shutdown removes its endpoints first: see docs/configuration/node-loss.md."
    if found["unobserved"]:
        yield f"Services were not observed {in_short(found['unobserved'])}."
    if found["removed"]:
        yield f"Services that were deleted, or whose EndpointSlices were: {abridged(found['removed'], NAMED)}."
    from_start = abridged(found["from_start"], NAMED)
    other = "other " if found["removed"] else ""
    if found["complete"] and not outages:
        apart = f", apart from {len(found['from_start'])} that had none from the start: {from_start}" if from_start else ""
        yield f"No {other}Service was without a ready endpoint{apart}."
        return
    if not outages:
        yield f"In the time that was observed, no {other}Service lost its last ready endpoint."
    if from_start:
        yield f"Services without a ready endpoint from the start: {from_start}."
