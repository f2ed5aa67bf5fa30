# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshots on a host a new one replaces."""

from __future__ import annotations

import gzip
import os
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_snapshot import SnapshotError
from ansible_collections.quorum.kubeadm.plugins.module_utils._recovery import snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._recovery.snapshot_retention import replaced, require_usable

from .test_restored_node import FIXTURES, SNAPSHOT

OF_A_CLUSTER = gzip.decompress((FIXTURES / "restore/encrypted.db.gz").read_bytes())
RESTORED = gzip.decompress((FIXTURES / "restore/restored.db.gz").read_bytes())


def taken(directory: Path, day: int, content: bytes = OF_A_CLUSTER) -> Path:
    path = directory / f"timer-202611{day:02}T000000Z.db"
    path.write_bytes(content)
    os.utime(path, (day, day))
    return path


def test_the_oldest_go_also_from_before_a_restore(tmp_path: Path) -> None:
    first, _second, new = taken(tmp_path, 1), taken(tmp_path, 2), taken(tmp_path, 3, RESTORED)
    (part := tmp_path / ".timer-20261102T120000Z.db.partial").touch()
    require_usable(new)
    assert replaced(new, "timer-", 2) == [first, part]


def test_an_etcd_that_has_lost_its_data_does_not_replace_the_snapshots_of_its_cluster(tmp_path: Path) -> None:
    old = taken(tmp_path, 1)
    anew = OF_A_CLUSTER.replace(str(snapshot_contents.read(old).uid).encode(), b"00000000-0000-0000-0000-000000000000")
    own, new = taken(tmp_path, 2, anew), taken(tmp_path, 3, anew)
    assert replaced(new, "timer-", 1) == [own]
    assert replaced(new, "before-", 1, [old, own]) == [own]


def test_the_new_one_stays_after_the_clock_was_set_back(tmp_path: Path) -> None:
    old, new, _later = taken(tmp_path, 1), taken(tmp_path, 2), taken(tmp_path, 9)
    assert replaced(new, "timer-", 1) == [old]


@pytest.mark.parametrize("content", [SNAPSHOT, OF_A_CLUSTER[:8192].ljust(len(OF_A_CLUSTER), b"\0")], ids=["without Kubernetes", "damaged pages"])
def test_what_a_restore_would_refuse_is_no_snapshot(tmp_path: Path, content: bytes) -> None:
    with pytest.raises(SnapshotError, match="older snapshots are kept"):
        require_usable(taken(tmp_path, 1, content))
    assert list(tmp_path.iterdir()) == []
