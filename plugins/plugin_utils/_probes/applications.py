# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a procedure's report that is about applications, from the records of application_client."""

from __future__ import annotations

import statistics
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Span
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.periods import Period
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import OUTSIDE, Segment, Visit, merged, shifted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.services import Services, service_lines, services
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.urls import Measured, url_lines, urls


class Applications(NamedTuple):
    """What a procedure did to Services and URLs."""

    services: Services
    urls: list[Measured]

    def interrupted(self, hosts: Sequence[str]) -> list[str]:
        """The Services and URLs with an outage in the row of these hosts; without any, in the whole run."""
        outages: list[tuple[str, Period]] = [(one["service"], one) for one in self.services["outages"]]
        outages += [(url["url"], one) for url in self.urls for one in url["outages"]]
        return sorted({name for name, one in outages if not hosts or hosts[0] in (one["visit"] or [OUTSIDE])})

    def unmeasured(self, hosts: Sequence[str]) -> list[str]:
        """`services` and the URLs, if they were not observed throughout the visit of these hosts."""
        blind = [("services", self.services["unobserved"]), *((url["url"], url["unobserved"]) for url in self.urls)]
        return ["services"] * (not self.services["observed"]) + [name for name, periods in blind if any(set(hosts) & set(one["visit"]) for one in periods)]

    def lines(self) -> list[str]:
        """As it is printed."""
        return [*service_lines(self.services), *(line for url in self.urls for line in url_lines(url))]


def of_the_api(records: Mapping[str, Sequence[Record]]) -> dict[str, list[Record]]:
    """The records without those about applications."""
    return {client: [one for one in lines if one[0][0] not in "nuieaf"] for client, lines in records.items()}


def _segments(records: Mapping[str, Sequence[Record]]) -> list[Segment]:
    """What each process of a client has recorded, by one clock.

    A host's clock is known only to two seconds, and one client may see an outage begin and the other see it end. Events that both saw give the difference.
    """
    segments: list[Segment] = []
    for client, lines in records.items():
        starts = [place for place, one in enumerate(lines) if one[0] == "n"]
        segments += [Segment(client, list(lines[start:end])) for start, end in zip(starts, [*starts[1:], len(lines)])]
    times: dict[int, float] = {}
    # The latest first: clocks are compared with the controller's at the end, and a reboot may have set them.
    for segment in sorted(segments, key=lambda one: -one.end):
        own = {one[2]: one[1] for one in segment.records if one[0] == "e" and one[4]}
        ahead = statistics.median([moment - times[version] for version, moment in own.items() if version in times] or [0.0])
        segment.records[:] = shifted(segment.records, ahead, beyond=0.0)
        times.update({version: moment - ahead for version, moment in own.items()})
    return segments


def applications(visits: Iterable[Visit], records: Mapping[str, Sequence[Record]], off: Mapping[str, Span] | None = None) -> Applications:
    """`records`: of each client, in the controller's time."""
    segments, walk = _segments(records), merged(visits)
    until = max((segment.end or segment.records[0][1] for segment in segments), default=0.0)
    return Applications(services([one for segment in segments for one in segment.records], walk, until, off), urls(segments, walk, until))
