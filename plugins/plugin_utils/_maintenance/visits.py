# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes a procedure visits, in which order, and how many workers at the same time."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from itertools import groupby
from math import ceil
from typing import Any, NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned

WAVES_IN_A_GROUP = 8


class Order(TypedDict):
    """Nodes in the order in which they are visited."""

    etcd: NotRequired[list[str]]
    """Dedicated etcd hosts, which come first."""
    control_planes: list[str]
    proxies: NotRequired[list[str]]
    """Those that are no nodes."""
    workers: list[str]


class Visits(Order):
    """The nodes that a procedure visits, and how many of the workers at the same time."""

    at_once: int


def walking_order(
    control_planes: Sequence[str], workers: Sequence[str], leader: str | None, router: str | None, stopped_at: Collection[str] = ()
) -> Order:
    """All nodes in the order of the inventory, but those first at which an earlier run stopped, etcd's leader second to last and the active router last.

    Each time one of these is visited, leadership or address moves, and whoever visits it too early does so again on the node to which it moved.
    """
    return Order(
        control_planes=sorted(control_planes, key=lambda host: (host not in stopped_at, host == router, host == leader)),
        workers=sorted(workers, key=lambda host: host not in stopped_at),
    )


def all_hosts(order: Order) -> list[str]:
    """The hosts of an order, one after the other."""
    return [*order.get("etcd", []), *order["control_planes"], *order.get("proxies", []), *order["workers"]]


def at_once(limit: int | str, workers: int) -> int:
    """How many of so many workers are visited at the same time: a number, or a percentage of them, rounded down; never none.

    Raises ValueError for what is neither.
    """
    match = re.fullmatch(r"([1-9]\d*)(%?)", str(limit))
    if not match or (match[2] and int(match[1]) > 100):
        raise ValueError(f"{limit!r} is neither a number above 0 nor a percentage up to 100%")
    return max(1, workers * int(match[1]) // 100) if match[2] else int(match[1])


def visits(order: Order, todo: Collection[str], limit: int | str) -> Visits:
    """The nodes that have something to be done, in walking order. A percentage counts all workers of the cluster, also those that are done."""
    made = Visits(
        control_planes=[host for host in order["control_planes"] if host in todo],
        workers=[host for host in order["workers"] if host in todo],
        at_once=at_once(limit, len(order["workers"])),
    )
    if "proxies" in order:
        made["proxies"] = [host for host in order["proxies"] if host in todo]
    return {**made, "etcd": [host for host in order["etcd"] if host in todo]} if "etcd" in order else made


def wave_groups(workers: Sequence[str], limit: int, zones: Mapping[str, str], out: Collection[str] = ()) -> list[list[str]]:
    """The groups from which waves are chosen: the workers that are `out` of service already, and then the others, zone by zone.

    Ansible fixes the batches of a play when it starts, so each batch is such a group. Every wave costs a skipped task for each host that waits in its batch:
    with one batch of all workers, that would grow with their square.
    """
    if limit == 1:
        return [[host] for host in workers]
    by_zone: dict[str | None, list[str]] = {None: []}
    for host in workers:
        by_zone.setdefault(None if host in out else zones.get(host, ""), []).append(host)
    groups, size = [], limit * WAVES_IN_A_GROUP
    for hosts in by_zone.values():
        # Neighbours in an inventory tend to be alike, such as the storage nodes that cannot go together. Each group gets some of them.
        count = ceil(len(hosts) / size)
        dealt = [host for first in range(count) for host in hosts[first::count]]
        groups += [dealt[first : first + size] for first in range(0, len(dealt), size)]
    return groups


def lines(made: Visits, procedure: str, drained: Collection[str], notes: Mapping[str, str], in_turn: bool = True) -> list[str]:
    """The visits as they are printed before anything changes: one line for each, or one alone where there is none.

    `drained` are the nodes whose pods are moved away, `notes` say of a node what sets it apart. `in_turn`: whether nodes are visited one after the other.
    """
    nodes = all_hosts(made)
    if not nodes:
        return [f"Plan: no node of this run needs {procedure}."]
    if not in_turn:
        return [f"Plan: {procedure} works on {', '.join(nodes)} at the same time, and takes none of them out of service."]

    def cost(hosts: Sequence[str]) -> str:
        return "drained" if any(host in drained for host in hosts) else "not drained"

    kinds = {**dict.fromkeys(made.get("etcd", []), "etcd host"), **{host: f"control plane, {cost([host])}" for host in made["control_planes"]}}
    kinds |= dict.fromkeys(made.get("proxies", []), "proxy")
    rows: list[tuple[Sequence[str], str]] = [([host], "; ".join([kind, *([notes[host]] if host in notes else [])])) for host, kind in kinds.items()]
    # Which of them go together is decided before each wave.
    kinds_of_workers = [list(hosts) for _drained, hosts in groupby(made["workers"], lambda host: host in drained)]
    for hosts in kinds_of_workers if made["at_once"] > 1 else [[host] for host in made["workers"]]:
        kind = f"workers, in waves of at most {min(made['at_once'], len(hosts))}" if len(hosts) > 1 else "worker"
        rows.append((hosts, "; ".join([f"{kind}, {cost(hosts)}", *(f"{host} {notes[host]}" for host in hosts if host in notes)])))
    noun = "host" if made.get("etcd") or made.get("proxies") else "node"
    return [f"Plan: {procedure} visits {len(nodes)} {noun}{'' if len(nodes) == 1 else 's'}, in this order.", *aligned(rows)]


def failures(hosts: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], at_end: bool = False) -> dict[str, str]:
    """Why visits did not end as they should, by host, from the facts that `playbooks/tasks/maintenance/visit.yml` leaves.

    Those that are under way are not among them. `at_end`: whether there are none left, so that those that never began are, when nothing else has failed.
    """
    told: dict[str, str] = {}
    for host in hosts:
        facts = hostvars[host]
        if facts.get("visit_failed"):
            told[host] = str(facts["visit_failed"])
        elif facts.get("visit_hook"):
            told[host] = f"cluster_hook_{facts['visit_hook']} did not finish"
        elif facts.get("visit_ended") and facts.get("visit_stage") != "done":
            told[host] = "its visit was not confirmed as finished"
    if at_end and not told:
        # Only of a node that no inventory has, the plan does not see that.
        told = {host: "it was not visited, since --limit excludes it" for host in hosts if not hostvars[host].get("visit_ended")}
    return told
