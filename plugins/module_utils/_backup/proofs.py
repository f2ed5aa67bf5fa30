# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a control plane's proofs of backups."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Literal, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import TIME
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records

RECORD = "var/lib/quorum.kubeadm/proofs.json"
# Less than a day, so that a daily schedule proves each of its snapshots.
INTERVAL = timedelta(hours=23)


class Proof(TypedDict):
    outcome: Literal["proven", "failed", "skipped"]
    """`skipped` says nothing of the snapshot: the node could not open it."""
    detail: str
    keys: int


class Proofs(TypedDict, total=False):
    """Empty before the first attempt."""

    proven: str
    """When the last snapshot that was proven was taken, in UTC."""
    file: str
    """The name of the last of the timer's snapshots that was proven."""
    failed: str
    """Why the last snapshot that was opened is not proven."""
    skipped: str
    """Why the last attempt opened none."""


def read_proofs(root: Path) -> Proofs:
    """A time that somebody has edited counts as none."""
    stored = step_records.load(root / RECORD) or {}
    try:
        datetime.strptime(stored["proven"], TIME)
    except (KeyError, TypeError, ValueError):
        stored.pop("proven", None)
    return Proofs(**{name: str(stored[name]) for name in Proofs.__annotations__ if stored.get(name)})  # type: ignore[no-any-return,typeddict-item]


def written_at(snapshot: Path) -> str:
    """Return when a snapshot's file was written."""
    return f"{datetime.fromtimestamp(snapshot.stat().st_mtime, timezone.utc):{TIME}}"


def is_due(proofs: Proofs, now: datetime) -> bool:
    """A time in the future, as after a wrong clock, postpones nothing."""
    return "failed" in proofs or not f"{now - INTERVAL:{TIME}}" < proofs.get("proven", "") <= f"{now:{TIME}}"


def record(proof: Proof, snapshot: Path, root: Path, is_kept: bool = False) -> Proofs:
    """A skipped attempt does not hide an earlier failure."""
    proofs = read_proofs(root)
    proofs.pop("skipped", None)
    if proof["outcome"] == "proven":
        proofs.pop("failed", None)
        proofs["proven"] = written_at(snapshot)
        if is_kept:
            proofs["file"] = snapshot.name
    else:
        proofs[proof["outcome"]] = proof["detail"]
    (root / RECORD).parent.mkdir(parents=True, exist_ok=True)
    step_records.store(root / RECORD, proofs, 0o644)
    return proofs
