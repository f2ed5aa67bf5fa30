# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshots on a host a new one replaces."""

from __future__ import annotations

import gzip
import os
import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import snapshot_contents, snapshot_retention
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import NoRoomError, SnapshotError
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import replaced, require_room_for_pods, require_usable, thinned

from builders.restored_node import FIXTURES, SNAPSHOT
from builders.snapshot_retention import OF_A_CLUSTER, taken

RESTORED = gzip.decompress((FIXTURES / "restore/restored.db.gz").read_bytes())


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


def after_hours(directory: Path, monkeypatch: pytest.MonkeyPatch, hours: range, total: int, others: int = 0) -> list[int]:
    """The hours whose snapshots are left on a disk for `total` of them, of which other files take `others`."""
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(total=total, free=total - others - len(list(directory.iterdir()))))
    for hour in hours:
        new = directory / f"timer-202611{1 + hour // 24:02}T{hour % 24:02}0000Z.db"
        new.write_bytes(b"1")
        os.utime(new, (hour, hour))
        for old in thinned(new, "timer-"):
            old.unlink()
    return sorted(int(path.stat().st_mtime) for path in directory.iterdir())


@pytest.mark.parametrize(
    ("total", "others", "left"),
    [
        (1000, 0, [*range(48, 217, 24), *range(228, 240)]),
        (100, 0, [*range(48, 217, 24), 238, 239]),
        (100, 77, [192, 216, 239]),
        (100, 83, [239]),
        (5, 0, [239]),
        (10000, 8300, [*range(48, 217, 24), *range(228, 240)]),
    ],
    ids=["room", "a tenth", "a fifth stays free", "full", "the newest stays", "a hundredth frees nothing"],
)
def test_a_week_within_a_share_of_the_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, total: int, others: int, left: list[int]) -> None:
    assert after_hours(tmp_path, monkeypatch, range(240), total, others) == left


def test_a_rare_schedule_keeps_its_snapshots(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    assert after_hours(tmp_path, monkeypatch, range(0, 700, 168), 1000) == [0, 168, 336, 504, 672]


@pytest.mark.parametrize(("free", "fits"), [(170, True), (155, False), (130, True), (105, False), (55, False), (40, False)])
def test_no_snapshot_causes_disk_pressure(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: int, fits: bool) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(total=1000, free=free))
    monkeypatch.setattr(snapshot_retention, "require_room", lambda *_arguments: None)
    if fits:
        require_room_for_pods(tmp_path, 10, 1)
    else:
        with pytest.raises(NoRoomError):
            require_room_for_pods(tmp_path, 10, 1)


@pytest.mark.parametrize(("total", "others", "days"), [(1000, 0, None), (90, 0, None), (80, 0, 6), (100, 77, 1), (27, 0, 0), (160, 132, 0)])
def test_the_days_that_a_disk_has_room_for(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, total: int, others: int, days: int | None) -> None:
    assert snapshot_retention.shortened_reach(tmp_path, "timer-") is None
    oldest = after_hours(tmp_path, monkeypatch, range(240), total, others)[0]
    assert snapshot_retention.shortened_reach(tmp_path, "timer-") == days
    assert (239 - oldest) // 24 == (7 if days is None else days)
