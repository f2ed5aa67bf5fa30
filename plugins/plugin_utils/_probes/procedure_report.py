# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a procedure cost those who used the cluster meanwhile: the records of its clients (see drill_client), divided among its visits.

A visit is the time in which one node, or a batch of them, was worked on. A request belongs to the visit in which it was begun. Times are seconds; those of
visits are the controller's.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import STARVED, Record, lost_writes, requests_of, watch_stalled
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Judged, Periods, judged

# Beyond that, clocks differ: a module that reads its host's clock starts so late at the most.
STARTS_WITHIN = 2.0
OUTSIDE = "before, between, after"
# Seconds for which a read stands, which is its timeout; and those of a visit that no read has to stand for.
COVERS, UNCOVERED = 2.0, 2.0
# Seconds of paused writes or a stalled watch that are more than an election of etcd's leader.
LATE = 3.0
Mark = Literal["failed", "disturbed", "late", "unknown", "ok"]
# The first that applies, with its sign and what that means.
MARKS: dict[Mark, tuple[str, str]] = {
    "failed": ("✗", "the run stopped there"),
    "disturbed": ("!", "a request failed, or a Service or URL had an outage; this alone does not fail the run"),
    "late": ("~", f"requests were late, or writes or a watch paused for over {LATE:g} s; this does not fail the run"),
    "unknown": ("?", "not all was measured, so an outage may have gone unseen"),
    "ok": ("✓", ""),
}


class Visit(NamedTuple):
    """When some hosts were worked on."""

    hosts: tuple[str, ...]
    began: float
    ended: float
    failed: str = ""
    """Why it did not end as it should."""


class Cost(TypedDict):
    """What one visit cost, by all clients: counts are those of all, durations those of the worst."""

    hosts: list[str]
    took: float
    failed: str
    requests: int
    lost: int
    """Requests without an answer, or with an error, except those that are `excused`."""
    lost_twice: int
    """Those of them that failed again when they were repeated after a second, as client-go does."""
    slowest: float
    """The longest that an answered request took."""
    writes_paused: float
    """The longest time between two acknowledged writes. It is never less than the time between two writes."""
    watch_stalled: float
    """The longest time that an acknowledged write was there before a watch told of it."""
    service_requests: int
    """Requests to a Service of pods that were moved away from node to node; 0: none was asked."""
    service_lost: int
    service_lost_twice: int
    excused: int
    """Requests that were only late, while the control requests or the client itself were late too."""
    service_excused: int
    writes_failed: int
    """Writes that were not acknowledged, except those that are excused. None is repeated."""
    writes_excused: int
    controls: int
    """Control requests that succeeded."""
    kept_closed: int
    """Connections that were kept open, and were closed before their API server began to stop."""
    undrained: int
    """Those that were still open then."""
    interrupted: list[str]
    """The Services and URLs that had an outage; the action fills it in."""
    lost_writes: int
    unmeasured: list[str]
    """What was not measured throughout: `reads` and `writes`; the action adds `services`, and URLs."""
    mark: Mark


class Costs(TypedDict):
    """What a whole procedure cost."""

    visits: list[Cost]
    total: Cost
    writes: int
    lost_writes: int
    """Acknowledged writes that were not there at the end."""
    unchecked: list[str]
    """The hosts whose writes were not read back, so that a lost one would not be known."""
    clients: list[str]
    """The hosts that measured."""
    silent: list[str]
    """The hosts that should have, and of which nothing is known."""
    doubts: list[str]
    """What speaks against the figures."""


class Segment(NamedTuple):
    """What a client recorded between two starts of it."""

    client: str
    records: list[Record]

    @property
    def end(self) -> float:
        """When it last began something: what comes later it does not measure, but ends."""
        return max((float(one[1]) for one in self.records if one[0] in "brw"), default=0.0)

    def pauses(self) -> Iterator[tuple[float, float]]:
        """From when to when nothing was acknowledged."""
        begun = [float(one[1]) for one in self.records if one[0] == "b"]
        times = sorted([*begun, *(float(one[2]) for one in self.records if one[0] == "w" and one[3] is None), self.end])
        yield from zip(times, times[1:])


# Of requests: to the endpoint, and to a Service.
KINDS: tuple[Literal["r"], Literal["p"]] = ("r", "p")
EVER = (float("-inf"), float("inf"))


def segments_of(client: str, records: Iterable[Record]) -> list[Segment]:
    """A client's records from each of its starts to the next; nothing was measured between them."""
    segments: list[Segment] = []
    for one in records:
        if one[0] == "b" or not segments:
            segments.append(Segment(client, []))
        segments[-1].records.append(one)
    return segments


def shifted(records: Iterable[Record], seconds: float, beyond: float = STARTS_WITHIN) -> list[Record]:
    """Records as a clock shows them that is so many seconds behind the client's, if that is `beyond` doubt."""

    def moved(one: Record) -> Record:
        times = (1, 2) if one[0][0] in "rpwdau" else () if one[0] == "k" else (1,)
        return [value - seconds if place in times else value for place, value in enumerate(one)]

    return [moved(one) for one in records] if abs(seconds) > beyond else list(records)


def merged(visits: Iterable[Visit]) -> list[Visit]:
    """Visits in the order in which they began; those at the same time, a batch's, as one, since nobody can tell what each of them cost."""
    together: list[Visit] = []
    for visit in sorted(visits, key=lambda one: one.began):
        if together and visit.began < together[-1].ended:
            before = together.pop()
            failed = "; ".join(filter(None, (before.failed, visit.failed)))
            visit = Visit((*before.hosts, *visit.hosts), before.began, max(before.ended, visit.ended), failed)
        together.append(visit)
    return together


def _failures(records: Iterable[Sequence[Record]], visits: Iterable[Visit]) -> list[Judged]:
    away = {host: (visit.began, visit.ended) for visit in visits for host in visit.hosts}
    return [failure for own in records for failure in judged(own, away)]


def cost(
    hosts: Sequence[str],
    spans: Sequence[tuple[float, float]],
    segments: Sequence[Segment],
    failed: str = "",
    failures: Sequence[Judged] | None = None,
    lost: Sequence[float] = (),
) -> Cost:
    """What was lost by requests that were begun in some spans of time, by writes that paused in them, and by a watch that told late of writes in them."""

    def inside(when: float) -> bool:
        return any(began <= when < ended for began, ended in spans)

    requests, service = ([request for segment in segments for request in requests_of(segment.records, kind) if inside(request.start)] for kind in KINDS)
    if failures is None:
        failures = _failures((segment.records for segment in segments), ())
    # By kind, and by the number of attempts that count.
    counted = Counter((one.kind, len(one.errors)) for one in failures if inside(one.start))
    stopping = Counter(one[2] for segment in segments for one in segment.records if one[0] == "s" and inside(one[1]))
    pauses = (pause for segment in segments for pause in segment.pauses())
    stalls = (
        watch_stalled([one for one in segment.records if one[0] == "v" or (one[0] == "w" and inside(one[2]))], segment.end) for segment in segments
    )
    row = Cost(
        hosts=list(hosts),
        took=round(sum(ended - began for began, ended in spans), 1),
        failed=failed,
        requests=len(requests),
        lost=counted["r", 1] + counted["r", 2],
        lost_twice=counted["r", 2],
        slowest=round(max((request.end - request.start for request in requests if request.failed is None), default=0.0), 3),
        writes_paused=round(max((end - begin for begin, end in pauses if any(begin < ended and began < end for began, ended in spans)), default=0.0), 3),
        watch_stalled=round(max([0.0, *stalls]), 3),
        service_requests=len(service),
        service_lost=counted["p", 1] + counted["p", 2],
        service_lost_twice=counted["p", 2],
        excused=counted["r", 0],
        service_excused=counted["p", 0],
        writes_failed=counted["w", 1],
        writes_excused=counted["w", 0],
        controls=sum(one[0] == "d" and one[3] is None and inside(one[1]) for segment in segments for one in segment.records),
        kept_closed=stopping[False],
        undrained=stopping[True],
        interrupted=[],
        lost_writes=sum(map(inside, lost)),
        unmeasured=[] if requests else ["reads"],
        mark="unknown",
    )
    row["mark"] = _judge(row)
    return row


def costs(visits: Iterable[Visit], records: Mapping[str, Sequence[Record]], clients: Sequence[str]) -> Costs:
    """Divide what clients recorded among visits.

    records: what each client recorded, by its host, in the controller's time. clients: the hosts that were to measure.
    """
    segments = [segment for client, lines in records.items() for segment in segments_of(client, lines)]
    # A run that walks twice has the facts of its first walk still where the second one did not come.
    begun = min((float(segment.records[0][1]) for segment in segments), default=EVER[0])
    visits = list(visits)
    walk = merged(visit for visit in visits if visit.ended >= begun)
    measured = [client for client, lines in records.items() if any(one[0] == "r" for one in lines)]
    edges = [EVER[0], *(moment for visit in walk for moment in (visit.began, visit.ended)), EVER[1]]
    failures = _failures(records.values(), visits)
    gaps = list(zip(edges[::2], edges[1::2]))
    missing = {client: set(lost_writes(lines)) for client, lines in records.items()}
    lost = [one[1] for client, lines in records.items() for one in lines if one[0] == "w" and one[3] is None and one[4] in missing[client]]
    outside = cost([OUTSIDE], gaps, segments, failures=failures, lost=lost)
    rows = [cost(visit.hosts, [(visit.began, visit.ended)], segments, visit.failed, failures, lost) for visit in walk]
    total = cost([], [EVER], segments, failures=failures, lost=lost)
    total["took"] = round(walk[-1].ended - walk[0].began, 1) if walk else 0.0
    outside["took"] = round(_overlap(gaps, begun, max(segment.end for segment in segments)), 1) if segments else 0.0
    unchecked = [client for client in measured if not _read_back(records[client])]
    covered = Periods((one[1], one[1] + COVERS) for segment in segments for one in segment.records if one[0] == "r")
    for row, visit in zip(rows, walk):
        has_gaps = not row["requests"] or visit.ended - visit.began - covered.within(visit.began, visit.ended) > UNCOVERED
        row["unmeasured"] = ["reads"] * has_gaps + ["writes"] * (unchecked == measured)
    # A pause that reaches into a visit is in that row.
    paused = any(outside[figure] > max([LATE, *(row[figure] for row in rows)]) for figure in ("writes_paused", "watch_stalled"))
    found = Costs(
        visits=[*rows, *([outside] if outside["mark"] == "disturbed" or _late(outside) or paused or outside["undrained"] else [])],
        total=total,
        writes=sum(one[0] == "w" and one[3] is None for segment in segments for one in segment.records),
        lost_writes=len(lost),
        unchecked=unchecked,
        clients=measured,
        silent=[client for client in clients if client not in measured],
        doubts=[doubt for client, lines in records.items() for doubt in doubts(client, lines)],
    )
    set_marks(found)
    return found


def _read_back(records: Sequence[Record]) -> bool:
    """Whether a client has read its objects since its last start."""
    return next((one[0] == "k" and one[1] is not None for one in reversed(records) if one[0] in "bk"), False)


def _overlap(spans: Iterable[tuple[float, float]], first: float, last: float) -> float:
    """How much of some spans of time lies between two moments."""
    return sum(max(0.0, min(ended, last) - max(began, first)) for began, ended in spans)


def doubts(client: str, records: Sequence[Record]) -> Iterator[str]:
    """What speaks against the figures of one client."""
    late = max((float(one[2]) for one in records if one[0] == "l"), default=0.0)
    if late > STARVED:
        yield f"the client on {client} woke up to {late:.2f} s late itself: that machine had more to do than it can"
    for one in records:
        if one[0] == "x":
            yield f"the client on {client} could not go on: {one[2]}"
    if records and records[-1][0] != "z":
        yield f"the client on {client} did not end in order, and nobody knows what became of its last writes"


def failure_reasons(records: Mapping[str, Sequence[Record]], visits: Iterable[Visit] = ()) -> list[str]:
    """A line with the most common errors of reads, and one with those of writes, if any have failed."""
    failures, found = [one for one in _failures(records.values(), visits) if one.errors], []
    for kind, name in (("r", "reads"), ("w", "writes")):
        if errors := Counter(" ".join(one.errors[0].split()) for one in failures if one.kind == kind):
            found.append(f"Failed {name}: {'; '.join(f'{count} × {error}' for error, count in errors.most_common(3))}")
    return found


def _late(row: Cost) -> int:
    return row["excused"] + row["writes_excused"] + row["service_excused"]


def _judge(row: Cost) -> Mark:
    applies = {
        "failed": row["failed"],
        "disturbed": row["interrupted"] or row["lost"] or row["writes_failed"] or row["service_lost"] or row["lost_writes"],
        "late": _late(row) or max(row["writes_paused"], row["watch_stalled"]) > LATE,
        "unknown": row["unmeasured"],
    }
    return next(mark for mark in MARKS if applies.get(mark, True))


def set_marks(found: Costs) -> None:
    """Mark each row by its figures, and the total as the worst."""
    total = found["total"]
    total["unmeasured"] = list(dict.fromkeys(what for row in (total, *found["visits"]) for what in row["unmeasured"]))
    for row in found["visits"]:
        row["mark"] = _judge(row)
    total["mark"] = min(_judge(total), *(row["mark"] for row in found["visits"]), "ok", key=list(MARKS).index)


def mark_of(row: Cost) -> str:
    """The sign of a row."""
    return MARKS[_judge(row)][0]


# The columns that are left out where they would have only zeros.
TROUBLE: dict[str, Callable[[Cost], int]] = {
    "failed": lambda row: row["lost"],
    "failed twice": lambda row: row["lost_twice"],
    "late": lambda row: row["excused"],
    "failed writes": lambda row: row["writes_failed"],
    "failed to Service": lambda row: row["service_lost"],
}


def tally(sent: int, noun: str, failed: int, twice: int = 0, late: int = 0) -> str:
    """`400 reads, none failed`, or `400 reads, 3 failed (1 also when retried), 2 late`."""
    again = f" ({twice} also when retried)" if twice else ""
    return f"{sent} {noun}{'' if sent == 1 else 's'}, {failed or 'none'} failed{again}{f', {late} late' if late else ''}"


def table(found: Costs) -> list[str]:
    """A row for each visit, and what its marks mean."""
    shown = {head: count for head, count in TROUBLE.items() if count(found["total"])}
    heads = ("", "node", "took", "reads", *shown, "slowest", "writes paused", "watch stalled")

    def cells(one: Cost) -> tuple[str, ...]:
        start = (mark_of(one), ", ".join(one["hosts"]), f"{one['took']:.0f} s")
        durations = (f"{one['slowest']:.2f} s", f"{one['writes_paused']:.2f} s", f"{one['watch_stalled']:.2f} s")
        return (*start, str(one["requests"]), *(str(count(one) or "-") for count in shown.values()), *durations) if found["clients"] else start

    rows = [cells(one) for one in found["visits"]]
    columns = max(map(len, rows), default=0)
    body = [heads[:columns], *rows] if rows else []
    widths = [max(len(row[column]) for row in body) for column in range(columns)]
    texts = ["  ".join(cell.ljust(width) if place < 2 else cell.rjust(width) for place, (cell, width) in enumerate(zip(row, widths))).rstrip() for row in body]
    return [*texts, *(f"({sign} {meaning})" for sign, meaning in reversed(MARKS.values()) if meaning and any(row[0] == sign for row in rows))]


def lines(found: Costs) -> list[str]:
    """The costs as they are printed: the table, remarks, and the totals."""
    return [*table(found), *remarks(found), summary(found)]


def remarks(found: Costs) -> Iterator[str]:
    """What the totals leave out."""
    total = found["total"]
    if _late(total):
        yield "Late requests timed out while the whole cluster or the client was slow, and do not count as failed."
    if total["lost"] and not total["controls"]:
        yield "No API server answered a direct request, so it is not known whether the cluster itself was slow."
    if total["undrained"]:
        during = [host for one in found["visits"] if one["undrained"] for host in one["hosts"]]
        where = f" ({', '.join(during)})" if during else ""
        yield f"{total['undrained']} of {total['undrained'] + total['kept_closed']} connections were still open when their API server began to stop{where}."
    if found["clients"] and (blind := [host for one in found["visits"] if "reads" in one["unmeasured"] and one["hosts"] != [OUTSIDE] for host in one["hosts"]]):
        yield f"No client was measuring for all or part of the visit of {listed(blind)}."
    if found["unchecked"]:
        yield f"The writes from {' and '.join(found['unchecked'])} were not read back: a lost one would not be known."


def summary(found: Costs) -> str:
    """The totals in one line."""
    total, lost = found["total"], found["lost_writes"]
    if not found["clients"]:
        return "Downtime was not measured."
    reads = tally(total["requests"], "read", total["lost"], total["lost_twice"], total["excused"])
    writes = tally(found["writes"] + total["writes_failed"] + total["writes_excused"], "write", total["writes_failed"], late=total["writes_excused"])
    none_lost = "" if found["unchecked"] else "No acknowledged write was lost."
    kept = f"{lost} acknowledged {'write was' if lost == 1 else 'writes were'} LOST." if lost else none_lost
    service = tally(total["service_requests"], "request", total["service_lost"], total["service_lost_twice"], total["service_excused"])
    sentences = (
        f"Kubernetes API, from {listed(found['clients'])}: {reads}; {writes}.",
        kept if found["writes"] else "No write was acknowledged.",
        f"Writes paused for at most {total['writes_paused']:.2f} s, and watches for {total['watch_stalled']:.2f} s.",
        "Clients moved off each API server before it stopped." if total["kept_closed"] and not total["undrained"] else "",
        f"Test Service: {service}." if total["service_requests"] else "",
    )
    return " ".join(filter(None, sentences))
