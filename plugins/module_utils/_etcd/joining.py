# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a dedicated host's member joins etcd: as a learner that is promoted when it has caught up. Each step is told from the member list."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, Progress, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Ask, EtcdError, Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import size_mb

PAUSE = 1.0
# MiB by which a learner's data has to grow to count as progress: the size of one file of etcd's log.
STEP = 64


def _own(members: Sequence[Member], peer_url: str) -> Member | None:
    return next((member for member in members if peer_url in member["peer_urls"]), None)


def _repeated(step: Callable[[], list[Member] | None], deadline: Deadline, sleep: Callable[[float], None]) -> list[Member]:
    """etcd takes no change of its members within five seconds of the last one, and no promotion of a learner that is behind."""
    problem = "the member list does not show the change"
    for _attempt in attempts(deadline, PAUSE, sleep):
        try:
            members = step()
        except EtcdError as error:
            problem = str(error)
            continue
        if members is not None:
            return members
    raise EtcdError(problem)


def announce(ask: Ask, peers: Sequence[str], name: str, peer_url: str, deadline: Deadline, sleep: Callable[[float], None] = time.sleep) -> str:
    """Add the member unless etcd lists it, and return the value of its flag --initial-cluster."""

    def step() -> list[Member] | None:
        if _own(etcd.list_members(ask, peers), peer_url) is None:
            etcd.add_learner(ask, peers, peer_url)
        members = etcd.list_members(ask, peers)
        return members if _own(members, peer_url) else None

    members = _repeated(step, deadline, sleep)
    # A member has a name only after its first start.
    return ",".join(f"{name if url == peer_url else member['name'] or member['id']}={url}" for member in members for url in member["peer_urls"])


def promote(
    ask: Ask, endpoints: Sequence[str], peer_url: str, deadline: Deadline, sleep: Callable[[float], None] = time.sleep, *, data: Path | None = None
) -> bool:
    """Make the member a voter, and return whether it was a learner. The deadline begins again while its `data` directory grows."""
    promoted, progress = [], Progress(deadline)

    def step() -> list[Member] | None:
        if data:
            progress.note({"received": size_mb(data) // STEP})
        members = etcd.list_members(ask, endpoints)
        own = _own(members, peer_url)
        if own is None:
            raise EtcdError(f"etcd has no member at {peer_url}")
        if own["learner"]:
            etcd.promote(ask, endpoints, own)
            promoted.append(own)
        return members

    _repeated(step, deadline, sleep)
    return bool(promoted)
