# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the records of a drill's load (see drill_load) amount to: did the endpoint cut a connection that would have survived without it?"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_load import ENDPOINT

# Seconds within which the connections of a server that dies break, with and without a proxy.
SAME_CAUSE = 2.0
# An API server aborts a request after 60 s by closing its connection.
SERVER_TIMEOUT = 59.0


class Connections(TypedDict):
    """What became of the connections of one round."""

    lists: int
    """Complete lists."""
    slowest_list: float
    cut: int
    """Watches and lists through the endpoint that broke while the direct watches went on."""
    broken_directly: int
    """Watches that broke without a proxy, as when the kubelet restarts an API server."""
    problems: list[str]


def connections(records: Sequence[Sequence[Any]]) -> Connections:
    """Evaluate the records of one round."""
    watches = [(one[1], one[2]) for one in records if one[0] == "watch" and one[3] is not None]
    lists = [one for one in records if one[0] == "list"]
    direct = [when for when, where in watches if where != ENDPOINT]
    broken = [when for when, where in watches if where == ENDPOINT] + [one[1] for one in lists if one[2] == ENDPOINT and one[5] and one[4] < SERVER_TIMEOUT]
    cut = sum(all(abs(when - other) > SAME_CAUSE for other in direct) for when in broken)
    complete = [float(one[4]) for one in lists if one[3] is None]
    problems = [f"the endpoint cut {cut} connections that would have survived without it"] if cut else []
    if not any(one[0] == "ended" for one in records):
        problems.append("the load did not end in order")
    return Connections(lists=len(complete), slowest_list=max(complete, default=0.0), cut=cut, broken_directly=len(direct), problems=problems)


def summary(one: Connections) -> str:
    """The figures as they are printed."""
    return (
        f"{one['cut']} connections cut by the endpoint, {one['broken_directly']} direct watches broken, "
        f"{one['lists']} lists, the slowest {one['slowest_list']:.1f} s"
    )
