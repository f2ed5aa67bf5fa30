# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The snapshots on this host, which may have newer data than any member that is left."""

from __future__ import annotations

import contextlib
from pathlib import Path
from typing import Any, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import certificates_dir
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import database

# Seconds for all snapshots. The newest come first, and a restore verifies its snapshot in any case.
PATIENCE = 30


class Snapshot(database.Origin):
    """A file in the directory of snapshots."""

    path: str
    revision: int
    written: int
    """The time of its last write, or else that of the file."""
    members: list[str]
    """The IDs of present and removed members."""
    damaged: bool


class Snapshots(TypedDict):
    """What the reader returns."""

    files: list[Snapshot]
    cas: list[str]
    """The hashes of the CAs that this host has or has had."""


def _is_damaged(path: Path) -> bool:
    try:
        etcd_snapshot.verify(path)
    except (OSError, etcd_snapshot.SnapshotError):
        return True
    return False


def _snapshot(path: Path, root: Path, thorough: bool, deadline: Deadline) -> Snapshot:
    contents = database.contents(path)
    return Snapshot(
        **database.origin(path, deadline),
        path=f"/{path.relative_to(root)}",
        revision=contents["revision"] if contents else 0,
        written=database.last_write(path) or int(path.stat().st_mtime),
        members=[*(one["id"] for one in contents["members"]), *contents["removed"]] if contents else [],
        damaged=contents is None or (thorough and bool(deadline.left) and _is_damaged(path)),
    )


def _serves(member: Mapping[str, Any]) -> bool:
    """An only member may have lost its data and started anew."""
    return bool(member.get("quorum")) and (len(member["members"]) > 1 or member.get("empty") is False)


def read(root: Path, thorough: bool, member: Mapping[str, Any] | None) -> Snapshots | None:
    """member: the evidence about this host's member. While that serves the cluster, nothing is read."""
    paths = {path: path.stat().st_mtime for path in (root / DIRECTORY).glob("*.db") if path.is_file()}
    if _serves(member or {}) or not (paths or thorough):
        return None
    files, deadline = [], Deadline(PATIENCE if thorough else 2)
    for path in sorted(paths, key=paths.__getitem__, reverse=True):
        with contextlib.suppress(FileNotFoundError):  # The timer has deleted it.
            files.append(_snapshot(path, root, thorough, deadline))
    return Snapshots(files=files, cas=list(shared_keys.history(shared_keys.public_files(root / certificates_dir(root)))["certificates"]))
