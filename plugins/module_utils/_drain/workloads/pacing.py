# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which ready pods may be evicted now.

The drains of a wave do not talk to each other. Each reads a workload's pods in one request, puts those on the wave's nodes in the same order, and evicts its
own among the first. A drain with an older reading chooses only pods that the others have chosen too, so together they stay within the tolerance.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple


class Candidate(NamedTuple):
    """A ready pod on a node of the wave."""

    node: str
    name: str
    bound: bool = False
    """No node outside the wave can run it."""
    budgeted: bool = False
    """A PodDisruptionBudget selects it, so the API server decides."""


class Standing(NamedTuple):
    """A workload at one moment."""

    candidates: Sequence[Candidate]
    ready: int
    """Its ready pods on all nodes."""
    expected: int
    """How many it will have when the replacements that can start are ready."""
    tolerance: int = 1
    keeps_last: bool = False
    """Whether its last ready pod has to stay even if no other is expected."""


def _within_tolerance(workload: Standing) -> list[Candidate]:
    # The last node by name goes first, as in drain_guard.py.
    ordered = sorted(workload.candidates, key=lambda one: (one.budgeted, not one.bound, one.node, one.name), reverse=True)
    staying = max(workload.expected - workload.tolerance, int(workload.keeps_last or max(workload.ready, workload.expected) > 1))
    return [one for one in ordered[: max(0, workload.ready - staying)] if not one.budgeted]


def may_leave(workloads: Sequence[Standing]) -> list[Candidate]:
    """Return the pods that may be evicted now, of the workloads under one top controller. That is usually one; several take turns in the given order."""
    free = [pod for one in workloads for pod in one.candidates if pod.budgeted]
    paced = []
    for one in workloads:
        if one.ready >= one.expected and all(pod.bound or pod.budgeted for pod in one.candidates):
            free += [pod for pod in one.candidates if not pod.budgeted]
        else:
            paced.append(one)
    in_turn = [one for one in paced if one.ready < one.expected] or paced
    return free + (_within_tolerance(in_turn[0]) if in_turn else [])
