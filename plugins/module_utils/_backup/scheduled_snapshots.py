# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshots that a control plane takes by itself; the role etcd_snapshots has their schedule."""

from __future__ import annotations

import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import Proofs, read_proofs, written_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import epoch_seconds

TIMER, SERVICE = "quorum-etcd-snapshots.timer", "quorum-etcd-snapshots.service"
DIRECTORY = "var/lib/quorum.kubeadm/snapshots"
# The playbook `snapshot` writes it.
ARCHIVED = "var/lib/quorum.kubeadm/archived.json"


class _OfSchedules(TypedDict, total=False):
    due: str | None
    """When the one after the last is to be taken. Only a host with the timer has this key."""
    room_for_days: int
    """How far back they can reach, if the disk has no room for a week."""
    proofs: Proofs
    archived: str
    """When the last archive was taken that `snapshot` has written on a controller."""


class ScheduledSnapshots(_OfSchedules):
    """What is known of them on a host."""

    scheduled: bool
    last: str | None
    """When the newest was complete, in UTC, ISO 8601."""
    failed: bool
    """Whether the last attempt gave none."""


def has_timer(found: ScheduledSnapshots) -> bool:
    """Also one that is stopped."""
    return found["scheduled"] or "due" in found


def read_scheduled(runner: Runner, root: Path) -> ScheduledSnapshots:
    """Tell whether there is a schedule, and what came of it."""
    last = max(map(written_at, (root / DIRECTORY).glob("timer-*.db")), default=None)
    found = ScheduledSnapshots(scheduled=False, last=last, failed=False)
    if archived := (step_records.load(root / ARCHIVED) or {}).get("taken"):
        found["archived"] = str(archived)
    if proofs := read_proofs(root):
        found["proofs"] = proofs
    if not (root / "etc/systemd/system" / TIMER).exists():
        return found
    shown = unit_properties(runner(["systemctl", "show", "--property=Id,ActiveState,Result", TIMER, SERVICE]).stdout)
    units = {unit.get("Id"): unit for unit in shown}
    found["scheduled"] = units.get(TIMER, {}).get("ActiveState") == "active"
    found["failed"] = units.get(SERVICE, {}).get("Result", "success") != "success"
    found["due"] = next_due(root / "etc/systemd/system" / TIMER, last, runner)
    return found


def next_due(timer: Path, last: str | None, runner: Runner) -> str | None:
    """Return when a timer's schedule asks for the snapshot after the last one, or for the first one; None if never."""
    schedule = re.findall(r"(?m)^OnCalendar=(.+)$", timer.read_text(encoding="utf-8"))
    since = epoch_seconds(last) if last else timer.stat().st_mtime
    shown = runner(["systemd-analyze", "calendar", f"--base-time=@{since:.0f}", *schedule[:1]]).stdout
    due = re.search(r"(?:Next elapse|\(in UTC\)): \w+ (\S+) (\S+) UTC", shown)
    return f"{due[1]}T{due[2]}Z" if due else None
