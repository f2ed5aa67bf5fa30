# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search of etcd's files, and the steps that erase old values. The fixtures are the database and the WAL of etcd 3.7.0 after objects were rewritten."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import NoRoomError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import stored_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import PLAIN, Layout, Provider
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, raft_log
from ansible_collections.quorum.kubeadm.plugins.modules import _etcd_old_values as etcd_old_values

FIXTURES = Path(__file__).parents[2] / "fixtures/etcd"
NEW = Provider(kind="secretbox", name="new", mark="")
SECRETS: Layout = {"secrets": [NEW, PLAIN]}
ERASE = {"state": "erased", "layout": SECRETS, "prefix": "/registry", "moment": [7, 11], "timeout": 300}
MANIFEST = """spec:
  containers:
  - command:
    - etcd
    - --name=cp1
    - --initial-advertise-peer-urls=https://192.0.2.11:2380
    - --advertise-client-urls=https://192.0.2.11:2379
    - --data-dir=/var/lib/etcd
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
  volumes:
  - hostPath:
      path: /var/lib/etcd
    name: etcd-data
"""


@pytest.mark.parametrize("file", ["rewritten.db", "rewritten.wal"])
@pytest.mark.parametrize("chunk", [2**24, 37])
@pytest.mark.parametrize(
    ("layout", "found"),
    [
        (SECRETS, "/registry/secrets/a/one (not encrypted)"),
        ({"configmaps": [NEW, PLAIN]}, "/registry/configmaps/a/two (secretbox old)"),
        ({"widgets.example.org": [NEW, PLAIN]}, "/registry/example.org/widgets/a/three (not encrypted)"),
        ({"serviceaccounts": [NEW, PLAIN], "secrets": [PLAIN]}, None),
    ],
)
def test_overwritten_values_are_found(monkeypatch: pytest.MonkeyPatch, file: str, chunk: int, layout: Layout, found: str | None) -> None:
    monkeypatch.setattr(stored_objects, "CHUNK", chunk)
    assert stored_objects.old_value_in(FIXTURES / file, "/registry", layout) == found
    assert stored_objects.old_value_in(FIXTURES / file, "/another", layout) is None


def put(root: Path, path: str, fixture: str = "rewritten.db") -> Path:
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(FIXTURES / fixture, root / path)
    os.utime(root / path, (0, 0))
    return root / path


@pytest.fixture
def steps(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    """A member whose defragmentation empties the database."""
    asked: list[Any] = []
    database, log = put(tmp_path, "var/lib/etcd/member/snap/db"), put(tmp_path, "var/lib/etcd/member/wal/0-0.wal", "rewritten.wal")
    put(tmp_path, "etc/kubernetes/manifests/etcd.yaml").write_text(MANIFEST)

    def ask(url: str, body: Any) -> None:
        asked.append((url.rpartition("/")[2], body))
        if url.endswith("/defragment"):
            database.write_bytes(b"")

    def drop_entries(index: int, *_arguments: object) -> None:
        asked.append(index)
        log.unlink()

    monkeypatch.setattr(etcd, "client", lambda _root: None)
    monkeypatch.setattr(etcd, "asker_with", lambda *_arguments: ask)
    monkeypatch.setattr(raft_log, "drop_entries", drop_entries)
    return asked


def test_what_a_crash_has_left_is_erased_too_and_copies_are_named(tmp_path: Path, steps: list[Any]) -> None:
    for path in ("snap/db.tmp.123", "snap/tmp456", "wal/0-0.wal.broken"):
        put(tmp_path, f"var/lib/etcd/member/{path}")
    copies = [put(tmp_path, "var/lib/etcd/before-repair-1/db").parent, put(tmp_path, "var/lib/quorum.kubeadm/snapshots/before-1.37.2.db")]
    assert etcd_old_values.work(ERASE, True, tmp_path)["changed"] and steps == []
    assert len(etcd_old_values.work({**ERASE, "state": "found"}, False, tmp_path)["found"]) == 5
    assert etcd_old_values.work(ERASE, False, tmp_path) == {"changed": True, "copies": list(map(str, copies))}
    assert steps == [("compaction", {"revision": 7, "physical": True}), ("defragment", {}), 11]
    assert [path.name for path in (tmp_path / "var/lib/etcd/member").glob("*/*")] == ["db"]


def test_a_member_is_not_defragmented_without_room(tmp_path: Path, steps: list[Any], monkeypatch: pytest.MonkeyPatch) -> None:
    """It would stop at its next write to the WAL."""
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=100, f_frsize=2**20))
    with pytest.raises(NoRoomError, match="has 100 MiB free"):
        etcd_old_values.work(ERASE, False, tmp_path)
    assert steps == []


@pytest.mark.usefixtures("steps")
def test_a_value_that_remains_is_a_failure(tmp_path: Path) -> None:
    own = put(tmp_path, "var/lib/etcd/member/snap/db.mine")
    with pytest.raises(Refused, match="old values remain: .*db.mine has /registry/secrets/a/one"):
        etcd_old_values.work(ERASE, False, tmp_path)
    assert own.exists()


def test_a_host_without_a_member_only_has_copies(tmp_path: Path) -> None:
    copy = put(tmp_path, "etc/kubernetes/tmp/kubeadm-backup-etcd-2026/db").parent
    assert etcd_old_values.work(ERASE, False, tmp_path) == {"changed": False, "found": [], "copies": [str(copy)]}


@pytest.mark.parametrize(("value", "found"), [(b"k8s\0", ["etcd has /own/secrets/a/b (not encrypted)"]), (b"k8s:enc:secretbox:v1:new:", [])])
def test_of_an_external_etcd_the_objects_are_read(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, value: bytes, found: list[str]) -> None:
    monkeypatch.setattr(stored_objects, "read_objects", lambda _root: ("/own", [("/own/pods/a/b", b"k8s\0"), ("/own/secrets/a/b", value)]))
    assert etcd_old_values.work({**ERASE, "state": "found"}, False, tmp_path)["found"] == found
