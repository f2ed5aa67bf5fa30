# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With the log of a member that has run as etcd 3.5.21, 3.5.37, 3.6.5 and 3.6.14, and at which 3.7.0 panics after the snapshot at index 8."""

from __future__ import annotations

import contextlib
import fcntl
import io
import itertools
import shutil
import struct
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd_gateway, raft_log

URL = "https://198.18.64.11:2379"


def snapshot(member, index):
    (member / f"snap/{2:016x}-{index:016x}.snap").touch()


@pytest.fixture
def member(tmp_path):
    for name in ("wal", "snap"):
        (tmp_path / name).mkdir()
    shutil.copy(Path(__file__).parents[2] / "fixtures/etcd/from-3.5.wal", tmp_path / "wal")
    snapshot(tmp_path, 8)
    return tmp_path


def serve(monkeypatch, answer):
    def connection_to(*_arguments):
        def getresponse():
            status, text = answer(connection.request.call_args.args[1])
            return Mock(status=status, read=io.BytesIO(text.encode()).read)

        connection = Mock(getresponse=getresponse)
        return connection

    monkeypatch.setattr(etcd_gateway, "connection_to", connection_to)


def test_entries_are_added_until_there_is_a_new_snapshot(member, monkeypatch):
    sent = itertools.count(1)

    def send(path):
        assert path == "/v3/kv/deleterange"
        if next(sent) == 100:
            snapshot(member, 10011)
        return Answer(200, "{}")

    serve(monkeypatch, send)
    assert (raft_log.last_v2_entry(member / "wal"), raft_log.last_snapshot(member)) == (11, 8)
    assert raft_log.move_past_v2_entries(member, member / "wal", URL, None)
    assert next(sent) > 100


def test_nothing_is_written_after_a_later_snapshot(member, monkeypatch):
    serve(monkeypatch, lambda *_arguments: pytest.fail("written"))
    snapshot(member, 11)
    assert not raft_log.move_past_v2_entries(member, member / "wal", URL, None)


@pytest.mark.parametrize(("answer", "said"), [(Answer(200, "{}"), "none within 0.05 seconds"), (Answer(503, "no leader"), "range answers 503: no leader")])
def test_a_member_that_takes_no_snapshot_stops_the_upgrade(member, monkeypatch, answer, said):
    serve(monkeypatch, lambda *_arguments: answer)
    with pytest.raises(Refused, match=said):
        raft_log.move_past_v2_entries(member, member / "wal", URL, None, timeout=0.05)


@pytest.mark.parametrize(
    ("tag", "flags", "wal"), [("3.6.14-0", "", "var/lib/etcd/member/wal"), ("v3.6.14", "    - --wal-dir=/fast/wal\n", "fast/wal"), ("3.7.0-0", "", None)]
)
def test_a_member_of_3_6_is_prepared_where_its_log_is(tmp_path, monkeypatch, tag, flags, wal):
    for directory in ("var/lib/etcd/member", "etc/kubernetes/manifests"):
        (tmp_path / directory).mkdir(parents=True)
    (tmp_path / "etc/kubernetes/manifests/etcd.yaml").write_text(
        f"spec:\n  containers:\n  - command:\n    - etcd\n{flags}    image: registry.k8s.io/etcd:{tag}\n"
    )
    asked = []
    monkeypatch.setattr(raft_log.etcd, "client", lambda _root: None)
    monkeypatch.setattr(raft_log, "move_past_v2_entries", lambda _member, log, _url, _context: asked.append(log))
    raft_log.prepare_for_3_7(tmp_path)
    assert asked == ([tmp_path / wal] if wal else [])


def segment(member: Path, number: int, index: int) -> io.BufferedWriter:
    """Locked as etcd does it."""
    file = (member / f"wal/{number:016x}-{index:016x}.wal").open("wb")
    fcntl.fcntl(file, fcntl.F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
    return file


@pytest.mark.parametrize(("unlocked", "left"), [((0, 1), [2]), ((0,), [0, 1, 2]), ((0, 1, 2), [0, 1, 2])], ids=["released", "in use", "etcd is down"])
def test_segments_are_deleted_only_when_a_running_member_has_released_them(member, monkeypatch, unlocked, left):
    (member / "wal/from-3.5.wal").unlink()
    segments, paths = [segment(member, 0, 0), segment(member, 1, 50)], []

    def send(path):
        paths.append(path)
        if path == "/v3/kv/txn":
            segments.append(segment(member, 2, 51))
        else:
            snapshot(member, 10000)
            for number in unlocked:
                segments[number].close()
        return Answer(200, "{}")

    serve(monkeypatch, send)
    with pytest.raises(Refused, match="none was deleted") if len(left) > 1 else contextlib.nullcontext():
        raft_log.drop_entries(50, member, member / "wal", URL, None, timeout=0.5)
    assert list(dict.fromkeys(paths)) == ["/v3/kv/txn", "/v3/kv/deleterange"]
    assert sorted(int(path.name[:16]) for path in (member / "wal").iterdir()) == left
    for file in segments:
        file.close()
