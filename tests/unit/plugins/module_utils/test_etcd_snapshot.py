# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots of etcd: the answer of the gateway of etcd 3.7.0, and what is not a whole snapshot."""

from __future__ import annotations

import base64
import gzip
import io
import json
import os
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError

FIXTURES = Path(__file__).parents[2] / "fixtures" / "upgrade"
ANSWER = gzip.decompress((FIXTURES / "snapshot.json.gz").read_bytes()).splitlines(keepends=True)


@pytest.fixture(name="snapshot")
def whole_snapshot(tmp_path: Path) -> Iterator[Path]:
    path = tmp_path / "etcd.db"
    with path.open("wb") as target:
        etcd_snapshot.write(etcd_snapshot.blobs(ANSWER), target)
    yield path


def test_a_whole_snapshot_is_one(snapshot: Path) -> None:
    # `etcdutl snapshot status` of it: revision 2, 20 kB.
    assert etcd_snapshot.verify(snapshot).size == 20480 and snapshot.stat().st_size == 20480 + 32


def test_the_revision_is_that_of_the_last_change(snapshot: Path) -> None:
    """What `etcdutl snapshot status` says of the same files; the second has so many keys that one page leads to those that have them."""
    assert etcd_snapshot.revision(snapshot) == 2
    large = gzip.decompress((FIXTURES / "database.gz").read_bytes())
    snapshot.write_bytes(large)
    assert etcd_snapshot.revision(snapshot) == 48213
    nowhere = large[:32] + b"\xff" * 8 + large[40:]
    for damaged in (b"", large[:9000], large[:4096] * 3, bytes(8192) + large[8192:], large[:12288] + b"\xff" * 4096 + large[16384:], nowhere):
        snapshot.write_bytes(damaged)
        with pytest.raises((SnapshotError, OSError)):
            etcd_snapshot.revision(snapshot)


def test_the_revision_of_a_member_that_writes_meanwhile(monkeypatch: pytest.MonkeyPatch) -> None:
    """Its last transaction is followed by others while it is looked at, and its pages have something else then."""
    now = gzip.decompress((FIXTURES / "database.gz").read_bytes())

    class Database(io.BytesIO):
        """Is written to when its first pages have been read."""

        left = 7

        def read(self, size: int | None = -1, /) -> bytes:
            self.left -= 1
            if self.left == 0:
                place = self.tell()
                self.seek(0)
                self.write(now)
                self.seek(place)
            return super().read(size)

    # Both first pages lead to the second of them.
    before = bytearray(now)
    for meta in (0, 4096):
        before[meta + 32 : meta + 40], before[meta + 64 : meta + 72] = (1).to_bytes(8, "little"), bytes(8)
    monkeypatch.setattr(Path, "open", lambda *_arguments, **_more: Database(before))
    assert etcd_snapshot.revision(Path("db")) == 48213


def test_a_connection_that_broke_leaves_no_snapshot(snapshot: Path) -> None:
    os.truncate(snapshot, 20480)
    with pytest.raises(SnapshotError, match="cut off"):
        etcd_snapshot.verify(snapshot)
    os.truncate(snapshot, 4096 + 32)
    with pytest.raises(SnapshotError, match="damaged"):
        etcd_snapshot.verify(snapshot)


def test_a_flipped_bit_is_noticed(snapshot: Path) -> None:
    content = bytearray(snapshot.read_bytes())
    content[9000] ^= 1
    snapshot.write_bytes(content)
    with pytest.raises(SnapshotError, match="does not match the hash"):
        etcd_snapshot.verify(snapshot)


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ([b'{"error":{"code":14,"message":"etcdserver: no leader"}}\n'], "no leader"),
        ([b"404 page not found\n"], "not a snapshot"),
        ([b'{"result":{"blob":"***"}}\n'], "not a snapshot"),
    ],
)
def test_what_etcd_says_instead_is_told(lines: list[bytes], words: str) -> None:
    with pytest.raises(SnapshotError, match=words):
        list(etcd_snapshot.blobs(lines))


@pytest.mark.parametrize(("free", "copies", "fits"), [(6, 1, True), (6, 2, False), (4, 1, False)])
def test_a_snapshot_leaves_etcd_its_room(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, free: int, copies: int, fits: bool) -> None:
    """A database of 2 GiB; a full disk ends the etcd beside it."""
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=free << 18, f_frsize=4096))
    line = json.dumps({"result": {"blob": base64.b64encode(b"1234").decode(), "remaining_bytes": str((2 << 30) - 4)}}).encode()
    parts = etcd_snapshot.blobs([line], lambda size: etcd_snapshot.require_room(tmp_path, size, copies))
    if fits:
        assert list(parts) == [b"1234"]
    else:
        with pytest.raises(SnapshotError, match=f"has {free << 10} MiB free, and {2048 * (copies + 1) + 128} MiB are needed for a database of 2048 MiB"):
            next(parts)


def test_the_newest_stay(tmp_path: Path) -> None:
    for age, name in enumerate(("before-b.db", "before-a.db", "before-c.db", "other-d.db")):
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (1000 - age, 1000 - age))
    assert [path.name for path in etcd_snapshot.surplus(tmp_path, "before-", 2)] == ["before-c.db"]
    # A machine that lost its power has left part of one.
    (tmp_path / ".before-d.db.partial").touch()
    assert [path.name for path in etcd_snapshot.surplus(tmp_path, "before-", 2)] == ["before-c.db", ".before-d.db.partial"]
