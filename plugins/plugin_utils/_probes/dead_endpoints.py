# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Endpoints that stayed ready on a machine that was off, by the records of service_watch."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import Record
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.late_requests import Span


def dead_endpoints(records: Iterable[Record], off: Mapping[str, Span]) -> dict[tuple[str, str], Span]:
    """By Service and node. One that became ready during the reboot does not count: the kubelet is back before Ansible notices."""
    histories: dict[tuple[str, str, str], list[tuple[float, bool]]] = defaultdict(list)
    for _kind, moment, _version, moves, is_list in sorted((one for one in records if one[0] == "ep"), key=lambda one: (one[2], one[1])):
        told = dict.fromkeys(histories, False) if is_list else {}
        for uid, (key, added, removed) in moves.items():
            told.update({(key.split()[0], node, uid): node in added for node in (*added, *removed) if node in off})
        for place, ready in told.items():
            if not histories[place] or histories[place][-1][1] != ready:
                histories[place].append((moment, ready))
    found: dict[tuple[str, str], Span] = {}
    for (service, node, _uid), history in histories.items():
        start, end = off[node]
        for (since, ready), (until, _ready) in zip(history, [*history[1:], (end, False)]):
            if ready and since <= start < until:
                found[service, node] = max(found.get((service, node), (start, start)), (start, min(until, end)))
    return found
