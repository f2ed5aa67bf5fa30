# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the requests for the user's URLs amount to."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Request, requests_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Span, joined, judged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.periods import Period, gaps, in_short, period, when
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import Segment, Visit, tally

# Seconds for which a request stands: the timeout, below which nothing is known of an application either.
COVERS = 2.0


class Measured(TypedDict):
    """The module procedure_report describes the keys."""

    url: str
    clients: list[str]
    requests: int
    lost: int
    lost_twice: int
    excused: int
    slowest: float
    longest_outage: float
    outages: list[Period]
    ongoing: bool
    failed_from_start: dict[str, str]
    unobserved: list[Period]


def _outages(requests: Sequence[Request], lost: set[float]) -> Iterator[Span]:
    """From each lost request to the start of the next one."""
    for request, following in zip(requests, [*requests[1:], *requests[-1:]]):
        if request.start in lost:
            yield request.start, following.start


def measured(url: str, kind: str, segments: Sequence[Segment], visits: Sequence[Visit], until: float) -> Measured:
    """The figures of one URL. A client's failures before its first answer are not the procedure's, and do not count."""
    away = {host: (visit.began, visit.ended) for visit in visits for host in visit.hosts}
    answered: dict[str, float] = {}
    from_start: dict[str, str] = {}
    counted: list[Request] = []
    attempts: list[int] = []
    spans: list[Span] = []
    for client, lines in segments:
        # They are judged as requests to a Service are.
        records = [["p", *one[1:]] if one[0] == kind else one for one in lines if one[0] in (kind, "d", "l")]
        requests = requests_of(records, "p")
        if requests and client not in answered:
            if requests[0].failed:
                from_start.setdefault(client, requests[0].failed)
            if first := next((one for one in requests if not one.failed), None):
                answered[client] = first.start
        since = answered.get(client, math.inf)
        failures = [one for one in judged(records, away) if one.start >= since]
        counted += [one for one in requests if one.start >= since]
        attempts += [len(one.errors) for one in failures]
        spans += _outages(requests, {one.start for one in failures if one.errors})
    outages = [period(span, visits) for span in joined(spans)]
    return Measured(
        url=url,
        clients=list(answered),
        requests=len(counted),
        lost=len(attempts) - attempts.count(0),
        lost_twice=attempts.count(2),
        excused=attempts.count(0),
        slowest=round(max((one.end - one.start for one in counted if not one.failed), default=0.0), 3),
        longest_outage=max((one["seconds"] for one in outages), default=0.0),
        outages=outages,
        ongoing=bool(outages and max(counted, key=lambda one: one.start).repeated),
        failed_from_start=from_start,
        unobserved=[period(span, visits) for span in gaps([(one.start, one.start + COVERS) for one in counted], visits, until)],
    )


def urls(segments: Sequence[Segment], visits: Sequence[Visit], until: float) -> list[Measured]:
    """The figures of each URL. Those that differ only in their secrets get their number in the input."""
    names = ["://".join(parts) for segment in segments[:1] for parts in segment.records[0][2]]
    return [measured(name if names.count(name) == 1 else f"{name} ({number + 1})", f"u{number}", segments, visits, until) for number, name in enumerate(names)]


def url_lines(found: Measured) -> Iterator[str]:
    """The figures, and what they leave out."""
    name = f"URL {found['url']}"
    for client, error in found["failed_from_start"].items():
        then = "Its requests count from the first that succeeded." if client in found["clients"] else "No request from there succeeded."
        yield f"{name} failed from the start on {client} ({error}). {then}"
    if not found["requests"]:
        return
    longest = max(found["outages"], key=lambda one: one["seconds"], default=None)
    outage = f"; longest outage {longest['seconds']:.1f} s {when(longest)}" if longest else ""
    requests = tally(found["requests"], "request", found["lost"], found["lost_twice"], found["excused"])
    ongoing = " It still failed at the end." if found["ongoing"] else ""
    yield f"{name}, from {listed(found['clients'])}: {requests}; slowest {found['slowest']:.2f} s{outage}.{ongoing}"
    if found["unobserved"]:
        yield f"{name} was not measured {in_short(found['unobserved'])}."
