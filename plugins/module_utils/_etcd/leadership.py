# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves etcd's leadership away from a member."""

from __future__ import annotations

import time
from typing import Callable, Sequence


from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import (
    Ask,
    EtcdError,
    Member,
    may_pass,
    patiently,
    read_members,
    transfer_leadership,
)

# An election takes two of etcd's election timeouts at most, which are a second by default.
PATIENCE = 10.0
PAUSE = 0.1


def successor(members: Sequence[Member], away_from: str, rather_not: Sequence[str]) -> Member | None:
    """Return who is to lead: a healthy voter, one that stays if there is one."""
    able = [member for member in members if member["healthy"] and not member["learner"] and member["name"] != away_from]
    return min(able, key=lambda member: member["name"] in rather_not, default=None)


def move(
    ask: Ask,
    endpoints: Sequence[str],
    away_from: str,
    rather_not: Sequence[str],
    check_mode: bool,
    sleep: Callable[[float], None] = time.sleep,
    clock: Callable[[], float] = time.monotonic,
) -> tuple[bool, str]:
    """Return whether the leadership moved, and to whom."""

    def look() -> tuple[list[Member], Member | None]:
        members = patiently(lambda: read_members(ask, endpoints), sleep)
        return members, next((member for member in members if member["leader"]), None)

    members, leads = look()
    target = successor(members, away_from, rather_not)
    if leads is None or leads["name"] != away_from or target is None:
        return False, leads["name"] if leads else ""
    if check_mode:
        return True, target["name"]

    def transfer(leader: Member, heir: Member) -> bool:
        """Return whether the request has arrived. Without an answer, the leadership may move all the same."""
        try:
            transfer_leadership(ask, leader, heir)
        except EtcdError as error:
            if not may_pass(error) and "not leader" not in str(error):
                raise
            return "timed out" in str(error)
        return True

    requested = transfer(leads, target)
    deadline = Deadline(PATIENCE, clock)
    sleep(PAUSE)
    for _attempt in attempts(deadline, PAUSE, sleep):
        _members, leads = look()
        if leads is not None and leads["name"] != away_from:
            return True, leads["name"]
        if leads is not None and not requested:
            requested = transfer(leads, target)
    raise EtcdError(f"{away_from} still leads {PATIENCE:g} seconds after the transfer to {target['name']} was requested")
