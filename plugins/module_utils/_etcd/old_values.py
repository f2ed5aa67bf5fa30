# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Erase from an etcd member's files the values that were overwritten, without stopping it.

A value that is written anew stays in the history until a compaction, in the database's free pages, and so in every snapshot, until a defragmentation, and in
the WAL until its segment is deleted.
"""

from __future__ import annotations

import contextlib
import ssl
import time
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import Layout
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, raft_log

# Bytes that a slow disk rewrites in a second.
SLOWEST = 10 * 2**20


class Moment(NamedTuple):
    """A point in etcd's history and in its log, which all members share."""

    revision: int
    entry: int


class Files(NamedTuple):
    """Where a member has its data."""

    member: Path
    wal: Path


def now(url: str, context: ssl.SSLContext) -> Moment:
    ask = etcd.patient(etcd.asker_with(context, 10))
    # After a linearizable read, this member has all that another one has acknowledged.
    revision = ask(f"{url}/v3/kv/range", raft_log.NO_CHANGE)["header"]["revision"]
    return Moment(int(revision), int(ask(f"{url}/v3/maintenance/status", {})["raftIndex"]))


def find(files: Files, prefix: str, layout: Layout) -> list[str]:
    """Name one value for each file that has any which the layout would have encrypted otherwise."""
    paths = sorted({path for directory in files for path in directory.rglob("*") if path.is_file()})
    return [f"{path} has {value}" for path in paths if (value := stored_objects.old_value_in(path, prefix, layout))]


def erase(before: Moment, files: Files, url: str, context: ssl.SSLContext, timeout: float) -> None:
    began, size = time.time(), (files.member / "snap/db").stat().st_size
    # A defragmentation writes a second database, and a member that cannot write its WAL exits.
    etcd_snapshot.require_room(files.member, size, copies=0)
    timeout = max(timeout, size / SLOWEST)
    ask = etcd.patient(etcd.asker_with(context, timeout))
    etcd.compact(ask, url, before.revision)
    etcd.defragment(ask, [url])
    raft_log.drop_entries(before.entry, files.member, files.wal, url, context, timeout)
    # What a crash leaves: the copy of a torn segment, and databases that were being defragmented or received. etcd reads none of them again.
    for path in [*files.wal.glob("*.broken"), *files.member.glob("snap/db.tmp*"), *files.member.glob("snap/tmp*")]:
        with contextlib.suppress(FileNotFoundError):
            if path.stat().st_mtime < began:
                path.unlink()
