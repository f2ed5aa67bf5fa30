# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spans of the controller's time, as the report has and words them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timezone
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Span, joined
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import Visit


class Period(TypedDict):
    """When something was; in ISO 8601."""

    began: str
    ended: str
    seconds: float
    visit: list[str]
    """The hosts that were visited meanwhile."""


def gaps(spans: Sequence[Span], visits: Sequence[Visit], until: float) -> Iterator[Span]:
    """The time that some spans leave out, from the first of them or the first visit, until a moment or the end of the last visit."""
    edges = [until, *(moment for visit in visits for moment in (visit.began, visit.ended))]
    covered = joined([*spans, (min(edges), min(edges)), (max(edges), max(edges))])
    return ((before[1], after[0]) for before, after in zip(covered, covered[1:]))


def period(span: Span, visits: Iterable[Visit]) -> Period:
    """A span with its visits."""
    began, ended = (datetime.fromtimestamp(moment, timezone.utc).isoformat(timespec="milliseconds") for moment in span)
    hosts = [host for visit in visits if visit.began <= span[1] and span[0] < visit.ended for host in visit.hosts]
    return Period(began=began, ended=ended, seconds=round(span[1] - span[0], 3), visit=hosts)


def when(one: Period) -> str:
    """`from 12:00:03 UTC, during the visit of w1`."""
    visit = f"during the visit of {abridged(one['visit'], 5)}" if one["visit"] else "outside the visits"
    return f"from {datetime.fromisoformat(one['began']):%H:%M:%S} UTC, {visit}"


def in_short(periods: Sequence[Period]) -> str:
    """The longest of some periods, and the sum of the others."""
    *others, longest = sorted(periods, key=lambda one: one["seconds"])
    more = f", and for {sum(one['seconds'] for one in others):.1f} s at other times" if others else ""
    return f"for {longest['seconds']:.1f} s {when(longest)}{more}"
