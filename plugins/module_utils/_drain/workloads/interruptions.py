# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the visits of some nodes will interrupt, however carefully they are drained."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Needs, Placement
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, is_steered, tolerance
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import Reading, Replica

# The causes for which ready pods stop before their replacements run.
_STOPPING = ("bound", "no_place", "not_drained", "unmanaged", "single", "replaceable", "budget")
DEGRADED = "its other pods are not ready, so the replacement may not become ready either"


class Visits(NamedTuple):
    """What happens to the nodes."""

    nodes: frozenset[str]
    drain: bool = True
    remove: bool = False
    replace_first: bool = False
    fall_back: bool = False


class Interruption(TypedDict):
    """The pods of one workload that are affected for one cause. The module workload_info describes the keys."""

    workload: str
    cause: str
    nodes: list[str]
    pods: int
    down: bool
    reason: str


def _cause(owner: Owner, pod: Replica, ready: int, visits: Visits, placement: Placement, gone: int, skewed: bool) -> str:
    if owner.is_job:
        return "job"
    # What is broken already is not interrupted, but it can still lose its only node.
    if not pod.ready:
        return "bound" if visits.remove and placement.is_bound(pod.needs, gone) else ""
    if not visits.drain and not visits.remove:
        return "not_drained"
    if owner.kind == "Pod" and pod.needs.name == f"{owner.namespace}/{owner.name}":
        return "unmanaged"
    if placement.reasons(pod.needs, gone):
        return "bound" if placement.is_bound(pod.needs, gone) else "no_place"
    if not visits.drain:
        return "not_drained"
    if skewed:
        return "no_place"
    if ready == 1 and pod.may_replace_first:
        return "replaced_first" if visits.replace_first else "replaceable"
    return "single" if ready == 1 else ""


def _skewed(owner: Owner, reading: Reading, visits: Visits, gone: int) -> set[str]:
    """The pods whose replacements topology spread constraints keep Pending."""
    by_node: dict[str, list[Needs]] = {}
    for pod in reading.workloads[owner]:
        if pod.ready and pod.needs.spread and pod.needs.node in visits.nodes:
            by_node.setdefault(pod.needs.node, []).append(pod.needs)
    return {pod.name for pods in by_node.values() for pod in reading.placement.rehearse(pods, tolerance(reading.lookup(owner)), gone).pending}


def _of_workload(owner: Owner, reading: Reading, visits: Visits, gone: int) -> Iterator[Interruption]:
    replicas, placement, skewed = reading.workloads[owner], reading.placement, _skewed(owner, reading, visits, gone)
    ready = sum(pod.ready for pod in replicas)
    affected: dict[str, list[Replica]] = {}
    visited, holding = [one for one in replicas if one.needs.node in visits.nodes], {one.needs.node for one in replicas if one.ready}
    # The pods of a node that is removed are deleted as after an eviction.
    fatal = reading.why_fatal(owner, visited, visits.drain or visits.remove) if owner.is_job and visited else ""
    reasons = {"job_fails": fatal, "single": DEGRADED if ready < len(replicas) else ""}
    for pod in visited:
        # An emptyDir on disk survives a reboot.
        loses_data = bool(pod.empty_dirs) if visits.drain or visits.remove else "Memory" in pod.empty_dirs
        stops = _cause(owner, pod, ready, visits, placement, gone, pod.needs.name in skewed)
        if stops == "replaced_first" and visits.fall_back and is_steered(reading.lookup(owner)):
            stops = "single"
        if owner.is_job:
            stops = "job_fails" if fatal else stops
        elif not stops and pod.ready and len(holding) == 1 and reading.allowances.get(pod.needs.name, 0) >= ready:
            stops = "budget"
        if stops == "single" and reading.migrates(owner):
            continue
        for cause in filter(None, [stops, "empty_dir" if loses_data else ""]):
            affected.setdefault(cause, []).append(pod)
    # The pods that are missing at the same time: those of one node, or of all that are removed.
    missing = Counter("" if visits.remove else pod.needs.node for cause in _STOPPING for pod in affected.get(cause, []) if pod.ready)
    for cause, pods in affected.items():
        yield Interruption(
            workload=str(owner),
            cause=cause,
            nodes=sorted({pod.needs.node for pod in pods}),
            pods=len(pods),
            down=cause in _STOPPING and ready in missing.values(),
            reason=placement.explain(pods[0].needs, gone, pods[0].needs.name in skewed) if cause in ("bound", "no_place") else reasons.get(cause, ""),
        )


def find_interruptions(reading: Reading, visits: Visits) -> list[Interruption]:
    """Judge each node as if it were the only one out of service, except that removed nodes stay away."""
    gone = reading.placement.bits(visits.nodes) if visits.remove else 0
    return [found for owner in sorted(reading.workloads) for found in _of_workload(owner, reading, visits, gone)]
