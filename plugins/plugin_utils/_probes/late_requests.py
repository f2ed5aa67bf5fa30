# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which failed requests of a procedure's client count, and which were only late because the cluster or the client's own machine was slow."""

from __future__ import annotations

import bisect
import math
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import SLOW, Record

Span = tuple[float, float]

CLIENT_TIMEOUT = re.compile(r"(?P<step>\w+): no answer within (?P<seconds>[\d.]+) s")
# /readyz withholds why its checks of etcd fail, so only the control requests tell a slow etcd from one server that has lost its own.
SERVER_TIMEOUT = re.compile(r"\w+: (504 .*|500 .*etcdserver: request timed out.*|500 failed checks: (etcd|etcd-readiness|etcd, etcd-readiness))", re.DOTALL)
# /readyz waits two seconds for etcd, and repeats the result for another one without asking (newETCD3Check in k8s.io/apiserver).
REMEMBERED = 3.0


class Judged(NamedTuple):
    """A request whose first attempt has failed."""

    kind: str
    """As in its record."""
    start: float
    errors: list[str]
    """Of the attempts that count."""


def joined(spans: Iterable[Span]) -> list[Span]:
    """In order, and as one where they touch."""
    found: list[Span] = []
    for start, end in sorted(spans):
        if found and start <= found[-1][1]:
            found[-1] = (found[-1][0], max(end, found[-1][1]))
        else:
            found.append((start, end))
    return found


class Periods:
    """Spans of time, joined where they overlap."""

    def __init__(self, spans: Iterable[Span]) -> None:
        self._spans = joined(spans)

    def within(self, start: float, end: float) -> float:
        """How many seconds of them lie between two moments."""
        first = bisect.bisect_right(self._spans, start, key=lambda span: span[1])
        last = bisect.bisect_left(self._spans, end, key=lambda span: span[0])
        return sum(min(end, ended) - max(start, began) for began, ended in self._spans[first:last])


class Evidence:
    """What one client has seen of the speed of the API servers and of its own machine."""

    def __init__(self, records: Sequence[Record], visits: Mapping[str, Span]) -> None:
        self._asleep = Periods((one[1] - one[2], one[1]) for one in records if one[0] == "l")
        # Only an answer shows that a server was slow: silence is also what a firewall or a dead host gives.
        answered = [one for one in records if one[0] == "d" and (one[3] is None or SERVER_TIMEOUT.fullmatch(one[3]))]
        slow = [(one[4], one[1] - (REMEMBERED if one[3] else 0), one[2]) for one in answered if one[3] or one[2] - one[1] > SLOW]
        self._slow = {host: Periods((start, end) for server, start, end in slow if server == host) for host in {one[4] for one in answered}}
        # A control plane that was removed does not return to service.
        returned = {one[4] for one in answered if one[4] in visits and one[2] > visits[one[4]][1]}
        self._visits = {host: (began, ended if host in returned else math.inf) for host, (began, ended) in visits.items()}

    def _cluster_was_slow(self, start: float, end: float, seconds: float = SLOW) -> bool:
        """Whether every API server in service was slow for more than so many seconds of this time."""
        visited = {host for host, (began, ended) in self._visits.items() if began < end and start < ended}
        in_service = [slow for host, slow in self._slow.items() if host not in visited]
        if not in_service and len(self._slow) > 1:
            # A procedure that works on all at once, as the rotation of a key does, takes none out of service.
            in_service = list(self._slow.values())
        return bool(in_service) and all(slow.within(start, end) > seconds for slow in in_service)

    def excuses(self, kind: str, start: float, end: float, error: str) -> bool:
        """Whether an attempt was only late, and not through the endpoint's or the Service's fault."""
        timeout = CLIENT_TIMEOUT.fullmatch(error)
        if not timeout:
            return kind != "p" and bool(SERVER_TIMEOUT.fullmatch(error)) and self._cluster_was_slow(start - REMEMBERED, end)
        asleep, half = self._asleep.within(start, end), float(timeout["seconds"]) / 2
        if asleep and end - start - asleep < half:
            return True
        # A pod's kernel accepts a connection under any load: those packets went nowhere.
        return (kind, timeout["step"]) != ("p", "connect") and self._cluster_was_slow(start, end, half)


def judged(records: Sequence[Record], visits: Mapping[str, Span]) -> Iterator[Judged]:
    """The failed reads, writes and requests to a Service of one client. `visits`: when each host was out of service."""
    evidence = Evidence(records, visits)
    for one in records:
        if one[0] not in "rpw" or one[3] is None:
            continue
        kind, start, end, error = one[:4]
        errors = [] if evidence.excuses(kind, start, end, error) else [error]
        again = one[4] if kind != "w" and len(one) > 4 else None
        if again is not None and not (len(one) > 5 and evidence.excuses(kind, start + one[5], start + one[6], again)):
            errors.append(again)
        yield Judged(kind, start, errors)
