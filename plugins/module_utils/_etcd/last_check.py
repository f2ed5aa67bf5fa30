# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the quorum just before the member on this host stops. The check at the start of a visit may be minutes old by then."""

from __future__ import annotations

import contextlib
import os
import threading
from pathlib import Path
from typing import Callable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import was_cut
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes, send
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd

# Seconds for another member to come back; less than the two minutes for which kubeadm waits for it.
PATIENCE = 60.0
PAUSE = 1.0
SILENT = "The etcd member on this host does not answer in time."


def why_needed(root: Path) -> str | None:
    """Say why etcd needs the member on this host. None also if that does not run, or if etcd is too small to tolerate any stop."""
    try:
        endpoints, ask = etcd.local_endpoints(root), etcd.asker(root)
        voters = [member for member in etcd.list_members(ask, endpoints) if not member["learner"]]
    except (etcd.EtcdError, OSError) as error:
        # A member that is slow, or closes a connection, still votes.
        return SILENT if "timed out" in str(error) or was_cut(error) else None
    if len(voters) <= 2:
        return None
    others = etcd.with_health(ask, (member for member in voters if set(member["client_urls"]).isdisjoint(endpoints)))
    down = [member["name"] or member["id"] for member in others if not member["healthy"]]
    if len(others) - len(down) > len(voters) // 2:
        return None
    return f"etcd would have no quorum without the member on this host, which therefore keeps running. Not healthy: {', '.join(down)}."


def wait_until_spare(root: Path) -> None:
    """Return as soon as the member on this host may stop, or raise Refused. One that never answers may stop: a restart may be what it needs."""
    needed = None
    for _attempt in attempts(Deadline(PATIENCE), PAUSE):
        reason = why_needed(root)
        if reason is None:
            return
        needed = needed if reason == SILENT else reason
    if needed:
        raise Refused(needed)


def _end_own_kubeadm() -> None:
    send(one.pid for one in all_processes() if one.name() == "kubeadm" and one.parent() == os.getpid())


@contextlib.contextmanager
def guarding_kubeadm(root: Path, is_untouched: Callable[[], bool]) -> Iterator[list[str]]:
    """End this process's kubeadm if another member stays down while no manifest has changed yet. Yields a list that then gets the reason.

    `kubeadm upgrade` waits for such a member, and then restarts the local one if a majority is healthy *with* it (CheckClusterHealth in
    cmd/kubeadm/app/util/etcd of v1.37.2).
    """
    reasons: list[str] = []
    ended = threading.Event()

    def watch() -> None:
        patience = Deadline(PATIENCE)
        while not ended.wait(PAUSE):
            reason = why_needed(root)
            if ended.is_set() or not is_untouched():
                return
            if reason is None:
                patience.renew()
            elif not patience.left:
                reasons[:] = [reason]
                _end_own_kubeadm()

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield reasons
    finally:
        ended.set()
