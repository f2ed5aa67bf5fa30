# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cause of a broken cluster, with its remedy."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any


class Rank(IntEnum):
    """The order in which causes are shown and repaired."""

    MACHINE = 0
    """Disks, clocks, ports and daemons, which everything else needs."""
    FILES = 1
    """Files and addresses without which an etcd member cannot run, though its data is intact."""
    QUORUM = 2
    WRITES = 3
    NODES = 4
    OBJECTS = 5
    ADVICE = 6


@dataclass(frozen=True)
class Step:
    """What `repair` runs."""

    tasks: str
    """A file in playbooks/tasks/repair/, such as `etcd_member.yml`."""
    hosts: Sequence[str]
    """The hosts that run it, side by side."""
    arguments: Mapping[str, Any] = field(default_factory=dict)
    """The variable `step` of those tasks: plain data without secrets."""


@dataclass(frozen=True)
class Cause:
    """`kind` and `hosts` identify it: if it is still there after its step, and has the same step, the run fails."""

    kind: str
    hosts: Sequence[str]
    """Empty for a cause of the whole cluster."""
    title: str
    """Printed after the hosts. Like the other texts, it begins in lower case and has no full stop."""
    evidence: Sequence[str]
    remedy: str
    cost: str = ""
    rank: Rank = Rank.NODES
    explains: Sequence[str] = ()
    """The beginnings of the names of those checks of `verify` that it can make fail."""
    refuses: bool = False
    """Whether procedures that need a healthy cluster refuse to begin."""
    handled_by: Sequence[str] = ()
    """The procedures that begin nevertheless, because they correct it or are not affected."""
    step: Step | None = None
    """Without one, the remedy is advice."""
    holds_back: Sequence[str] = ()
    """The hosts whose causes and steps wait until this one is gone, because it could have produced their evidence."""
    transient: bool = False
    """Whether a cluster that is starting shows it too. A confirmed repair waits a while for it to pass."""


# What fails in `verify` if a node, a control plane or its etcd member is down, or if the cluster takes no writes.
POD_LINES = ("Everything could be inspected", "A pod runs", "Pods reach", "DNS and Services", "The objects of the pod test")
NODE_LINES = ("Every expected node", "Workers are workers", "The hosts reach", "Kubelets serve", "No admission webhook", "Every API is", *POD_LINES)
CONTROL_PLANE_LINES = (
    *NODE_LINES,
    "The API server answers",
    "Control planes are",
    "Every HAProxy sees",
    "The load balancer reaches",
    "The virtual IP",
    "The endpoint answers",
    "API servers encrypt",
)
ETCD_LINES = (*CONTROL_PLANE_LINES, "etcd has")
