# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program by which control planes take snapshots on schedule."""

from __future__ import annotations

import contextlib
import importlib.util
import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
import yaml
from jinja2 import Environment

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import scheduled_snapshots, snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd_lock

from builders.snapshot_retention import OF_A_CLUSTER, taken

FILE = "ansible.builtin.file"
SOURCE = Path(__file__).parents[3] / "roles" / "etcd_snapshots" / "files" / "etcd_snapshots.py"
SPEC = importlib.util.spec_from_file_location("etcd_snapshots_program", SOURCE)
assert SPEC is not None and SPEC.loader is not None
program: Any = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(program)


@contextlib.contextmanager
def turn(ask: Any) -> Any:
    with mock.patch.object(etcd_lock, "asker_with", return_value=ask), program.turn(None, "") as locked:
        yield locked


def test_one_after_the_other() -> None:
    asked: list[tuple[str, dict[str, Any]]] = []

    def ask(path: str, body: dict[str, Any]) -> Any:
        asked.append((path, body))
        return {"header": {"cluster_id": "14841639068965178418"}, "ID": "7587"}

    with pytest.raises(OSError, match="disk"), turn(ask) as locked:
        assert locked and [path for path, _body in asked] == ["/v3/lease/grant", "/v3/lock/lock"]
        raise OSError("disk")
    # Whatever has happened, the next one need not wait.
    assert asked[1][1]["lease"] == "7587" and asked[-1] == ("/v3/lease/revoke", {"ID": "7587"})


def test_a_lock_that_a_snapshot_has_brought_back_keeps_nobody_waiting() -> None:
    names: list[str] = []

    def ask(path: str, body: dict[str, Any]) -> Any:
        names.extend([body["name"]] if path == "/v3/lock/lock" else [])
        return {"header": {"cluster_id": str(len(names))}, "ID": "7587"}

    for _cluster in range(2):
        with turn(ask):
            pass
    assert names[0] != names[1]


def test_a_snapshot_counts_although_its_lock_cannot_be_given_back(capsys: pytest.CaptureFixture[str]) -> None:
    def ask(path: str, _body: dict[str, Any]) -> Any:
        if path == "/v3/lease/revoke":
            raise program.EtcdError("timed out")
        return {"header": {"cluster_id": "14841639068965178418"}, "ID": "7587"}

    with turn(ask) as locked:
        assert locked
    assert "after 60 seconds at the latest" in capsys.readouterr().out


def test_without_a_majority_nobody_waits(capsys: pytest.CaptureFixture[str]) -> None:
    def ask(_path: str, _body: dict[str, Any]) -> Any:
        raise program.EtcdError("timed out")

    with turn(ask) as locked:
        assert locked is False
    assert "it has no majority" in capsys.readouterr().out


def test_what_prometheus_reads(tmp_path: Path) -> None:
    program.write(tmp_path / "metrics" / "etcd.prom", program.metrics(1795885204.4, 0.5, 20480, 7))
    path = tmp_path / "metrics" / "etcd.prom"
    values = dict(line.rsplit(" ", 1) for line in path.read_text().splitlines() if not line.startswith("#"))
    assert values["quorum_etcd_snapshot_last_success_timestamp_seconds"] == "1795885204.400" and len(values) == 4
    assert path.stat().st_mode & 0o777 == 0o644 and [other.name for other in path.parent.iterdir()] == ["etcd.prom"]


def test_what_is_known_of_them_on_a_host(tmp_path: Path) -> None:
    units = "Id=quorum-etcd-snapshots.timer\nActiveState=active\nResult=success\n\nId=quorum-etcd-snapshots.service\nActiveState=failed\nResult=exit-code\n"

    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        return Result(0, units, "")

    assert scheduled_snapshots.read_scheduled(runner, tmp_path) == {"scheduled": False, "last": None, "failed": False}
    directory, timer = tmp_path / scheduled_snapshots.DIRECTORY, tmp_path / "etc/systemd/system" / scheduled_snapshots.TIMER
    for path in (directory / f"{program.PREFIX}a.db", directory / "before-1.37.2.db", timer):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    found = scheduled_snapshots.read_scheduled(runner, tmp_path)
    assert found["scheduled"] and found["failed"] and found["last"]


@pytest.mark.parametrize(("loopback", "own"), [("127.0.0.1", "192.0.2.11"), ("[::1]", "[2001:db8::11]")])
def test_etcd_is_asked_on_the_loopback_address_of_its_family(loopback: str, own: str) -> None:
    assert program.endpoint_of(f"    - --listen-client-urls=https://{loopback}:2379,https://{own}:2379\n") == f"https://{loopback}:2379"


@pytest.mark.parametrize(
    ("error", "restoring", "left"),
    [(program.SnapshotError("refused"), False, [3]), (program.NoRoomError("full"), False, [3]), (program.EtcdError("cut"), True, [1, 2, 3])],
    ids=["etcd restarts", "old ones make room", "a restore is unfinished"],
)
def test_a_second_attempt(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, error: Exception, restoring: bool, left: list[int]) -> None:
    paths = {day: tmp_path / f"timer-2026110{day}T000000Z.db" for day in (1, 2, 3)}
    errors = [error]

    def take(_directory: Path) -> tuple[Path, float, float, int]:
        for day in (1, 2) if errors else (3,):
            paths[day].touch()
            os.utime(paths[day], (day, day))
        if errors:
            raise errors.pop()
        assert paths[2].exists()
        return paths[3], 0, 1, 0

    for name, value in {"take": take, "require_usable": mock.Mock(), "PAUSE": 0, "UNFINISHED_RESTORE": tmp_path / ("" if restoring else "none")}.items():
        monkeypatch.setattr(program, name, value)
    monkeypatch.setattr(program, "is_same_cluster", lambda *_files: True)
    program.main(tmp_path, 1, tmp_path / "metrics")
    assert [day for day, path in paths.items() if path.exists()] == left


@pytest.mark.parametrize(("running", "left"), [("same", [2]), ("another", [1, 2]), ("unreadable", [1, 2])])
def test_only_the_running_clusters_snapshots_make_room(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, running: str, left: list[int]) -> None:
    paths, database = {day: taken(tmp_path, day) for day in (1, 2)}, tmp_path / "db"
    another = OF_A_CLUSTER.replace(str(snapshot_contents.read(paths[1]).uid).encode(), b"00000000-0000-0000-0000-000000000000")
    database.write_bytes({"same": OF_A_CLUSTER, "another": another, "unreadable": b""}[running])
    monkeypatch.setattr(program, "read_directories", lambda _root: mock.Mock(database=database))
    for name, value in {"take": mock.Mock(side_effect=program.NoRoomError("full")), "PAUSE": 0, "UNFINISHED_RESTORE": tmp_path / "none"}.items():
        monkeypatch.setattr(program, name, value)
    with pytest.raises(program.NoRoomError):
        program.main(tmp_path, 1, tmp_path / "metrics")
    assert [day for day, path in paths.items() if path.exists()] == left


def test_a_restore_keeps_a_dedicated_etcd_host_from_pruning_until_it_ends() -> None:
    tasks = SOURCE.parents[3] / "playbooks/tasks/restore"
    begun, ended = yaml.safe_load((tasks / "control_planes.yml").read_text())[0]["block"], yaml.safe_load((tasks / "finish.yml").read_text())
    guard = program.UNFINISHED_RESTORE
    writing = [task for task in begun for file in task.get("quorum.kubeadm.config_files", {}).get("files", []) if file["path"] == str(guard)]
    etcd_host = {"node": {"control_plane": False, "runs_etcd": True}, "__restore_staged": {"record": {}}}
    assert [Environment().compile_expression(task["when"])(**etcd_host) for task in writing] == [True]
    assert any(task.get(FILE) == {"path": str(guard), "state": "absent"} and "plan.etcd_hosts" in task.get("loop", "") for task in ended)
