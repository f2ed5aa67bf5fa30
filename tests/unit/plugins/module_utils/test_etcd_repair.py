# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The evidence in the captured files and logs of a member, and remedies that are killed after each of their effects."""

from __future__ import annotations

import contextlib
import gzip
import itertools
import json
import os
import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import reset
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import database, member, reader, remedies, space

FIXTURES = Path(__file__).parents[2] / "fixtures"
MANIFEST = (FIXTURES / "node/etcd.yaml").read_text(encoding="utf-8")
FATAL = json.loads((FIXTURES / "etcd/fatal_lines.json").read_text(encoding="utf-8"))
PEERS = ["https://198.18.79.12:2379", "https://198.18.79.13:2379"]


def host(root, manifest=MANIFEST):
    files = {
        "etc/kubernetes/manifests/etcd.yaml": manifest.encode(),
        "var/lib/etcd/member/snap/db": gzip.decompress((FIXTURES / "etcd/alarmed.db.gz").read_bytes()),
        "var/lib/etcd/member/wal/0.wal": (FIXTURES / "etcd/head.wal.bin").read_bytes(),
    }
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True)
        (root / name).write_bytes(content)
    return member.local(root)


def test_the_files_say_what_the_running_member_said(tmp_path):
    own, found = host(tmp_path), reader.read(tmp_path, False)
    said = json.loads((FIXTURES / "etcd/damage.json").read_text(encoding="utf-8"))["corrupt"]
    found["members"].sort(key=lambda one: one["name"])
    assert [key for key in ("id", "cluster", "members", "revision", "torn") if found[key] != said["cp2"][key]] == []
    assert found["alarms"] == {"CORRUPT": [said["cp3"]["id"]]}
    assert database.largest(own.database) == "/registry/pods 0.0 MiB"
    with own.database.open("r+b") as file:
        # The number of pages, in both headers.
        for place in (56, 4096 + 56):
            os.pwrite(file.fileno(), (10_000).to_bytes(8, "little"), place)
    assert database.largest(own.database) == ""


@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        (lambda own: os.truncate(own.database, 20000), "db is cut short: it has 20000 of "),
        (lambda own: own.database.write_bytes(bytes(65536)), "db has no valid header"),
        (lambda own: own.database.unlink(), "db is missing"),
        (lambda own: os.truncate(own.wal / "0.wal", 0), "has no valid write-ahead log"),
        (lambda own: shutil.rmtree(own.data), "member is missing"),
    ],
)
def test_damaged_files(tmp_path, damage, expected):
    damage(host(tmp_path))
    assert expected in reader.read(tmp_path, False)["torn"]


def test_only_a_fatal_line_about_the_data_is_evidence():
    assert [name for name, line in FATAL.items() if not reader.complaint(f"2026-12-29T23:54:26Z stderr F {line}\n")] == []
    assert reader.complaint(FATAL["3.7 wal garbled"].replace('"fatal"', '"warn"')) is None
    assert reader.complaint(FATAL["3.7 wal garbled"].replace("crc mismatch", "no space left on device")) is None


def test_a_log_says_nothing_about_newer_files(tmp_path):
    own, log = host(tmp_path), tmp_path / "var/log/pods/kube-system_etcd-cp1_228762e3/etcd/0.log"
    log.parent.mkdir(parents=True)
    log.write_text(FATAL["3.7 db header"])
    assert reader.logged(own, tmp_path) == "failed to open database: invalid database"
    os.utime(log, (1, 1))
    assert reader.logged(own, tmp_path) is None


def test_the_data_is_where_the_volume_is_and_that_may_be_unmounted(tmp_path):
    own = host(tmp_path, MANIFEST.replace("path: /var/lib/etcd", "path: /disk/etcd"))
    (tmp_path / "etc/fstab").write_text("/dev/a / ext4\n/dev/b /disk/ xfs\n/dev/c /backup xfs\n")
    assert (own.data, reader.unmounted(own, tmp_path)) == (tmp_path / "disk/etcd", "/disk")
    (tmp_path / "proc").mkdir()
    (tmp_path / "proc/mounts").write_text("/dev/b /disk xfs rw 0 0\n")
    assert reader.unmounted(own, tmp_path) is None
    assert host(tmp_path / "cut", MANIFEST.partition("  volumes:")[0]) is None


@pytest.mark.parametrize("style", [str, lambda text: json.dumps(yaml.safe_load(text))])
def test_a_repaired_member_never_starts_a_cluster(style):
    before = style(MANIFEST.replace("--snapshot-count=10000", "--force-new-cluster"))
    after = remedies.as_joining(before, "a=https://[fd00::1]:2380,b=https://b:2380")
    old, new = (set(yaml.safe_load(text)["spec"]["containers"][0]["command"]) for text in (before, after))
    assert new - old == {"--initial-cluster=a=https://[fd00::1]:2380,b=https://b:2380", "--initial-cluster-state=existing", "--force-new-cluster=false"}
    assert old - new == {"--initial-cluster=cp1=https://198.18.79.11:2380", "--force-new-cluster"}


class Killed(BaseException):
    pass


class World:
    """etcd's gateway and the kubelet. From a chosen effect on, the caller is dead. A log's content is its two IDs."""

    def __init__(self, root, monkeypatch, effects=-1):
        self.root, self.own, self.left = root, host(root), effects
        self.members = [
            {"ID": str(n), "name": f"cp{n}", "peerURLs": [f"https://198.18.79.1{n}:2380"], "clientURLs": [f"https://198.18.79.1{n}:2379"]} for n in (1, 2, 3)
        ]
        self.ids, self.done, self.alarms, self.size, self.quorum, self.kubelet = itertools.count(4), [], [], 1, True, True
        self.has_images, self.can_pull, self.version = True, False, "3.7.0"
        self.data(self.own.data, "1 old")
        monkeypatch.setattr(remedies.pods, "crictl", lambda _root: ["crictl"])
        monkeypatch.setattr(etcd, "asker", lambda *_arguments: self.ask)
        monkeypatch.setattr(database, "identity", lambda wal: (wal / "0.wal").read_text().split() if wal.exists() else ("", ""))
        monkeypatch.setattr(remedies.pods, "running", lambda *_arguments: [])
        monkeypatch.setattr(remedies.time, "sleep", lambda _seconds: None)
        monkeypatch.setattr(remedies, "Deadline", lambda _seconds: Deadline(5 if self.quorum else 0))
        monkeypatch.setattr(remedies.backups, "DIRECTORY", root / "backups")
        monkeypatch.setattr(remedies.etcdutl, "etcdutl", lambda *_arguments: contextlib.nullcontext("etcdutl"))
        monkeypatch.setattr(Path, "rename", lambda old, new: self.effect("rename") or os.rename(old, new))
        monkeypatch.setattr(os, "fsync", lambda _file: self.effect("write"))

    @staticmethod
    def data(directory, ids):
        (directory / "member/wal").mkdir(parents=True, exist_ok=True)
        (directory / "member/wal/0.wal").write_text(ids)

    def effect(self, name):
        if not self.left:
            raise Killed
        self.left -= 1
        self.done.append(name)

    def run(self, argv):
        if argv[0] == "crictl":
            self.has_images = self.has_images or (argv[1] == "pull" and self.can_pull)
            return Result(0, "", "") if self.has_images else Result(1, "", f'level=fatal msg="no such image \\"{argv[2]}\\" present"')
        self.effect(argv[1])
        if argv[0] == "etcdutl":
            self.data(self.own.staged, "9 new")
        else:
            self.kubelet = argv[1] == "restart"
        if argv[1] == "restart" and not self.own.wal.exists():
            self.data(self.own.data, f"{self.members[-1]['ID']} old")
        return Result(0, "", "")

    def ask(self, url, body):
        verb = (body or {}).get("action") or url.rpartition("/")[2]
        if not self.quorum and database.identity(self.own.wal)[1] != "new":
            raise etcd.EtcdError("no leader")
        if verb not in ("list", "status", "GET", "range"):
            self.effect(f"{verb} {url[19]}")
        if verb == "remove":
            self.members = [one for one in self.members if one["ID"] != body["ID"]]
        elif verb == "add":
            self.members.append({"ID": str(next(self.ids)), **body})
        elif verb == "promote":
            del self.members[-1]["isLearner"]
        elif verb == "DEACTIVATE":
            self.alarms.remove(body["memberID"])
        alarms = [{"memberID": one, "alarm": "NOSPACE"} for one in self.alarms]
        status = {"header": {"revision": "7", "member_id": url[19]}, "leader": "1", "dbSize": self.size, "version": self.version}
        return {**status, "members": self.members, "alarms": alarms}

    def rebuild(self):
        remedies.rebuild(self.own, PEERS, ["1"], False, Deadline(0), self.run, self.root)

    def continue_alone(self):
        remedies.continue_alone(self.own, "old", [], Deadline(0), self.run, self.root)


@pytest.mark.parametrize("remedy", [World.rebuild, World.continue_alone])
def test_a_remedy_that_is_killed_anywhere_ends_well_when_repeated(tmp_path, monkeypatch, remedy):
    for effects in itertools.count():
        world = World(tmp_path / str(effects), monkeypatch, effects)
        world.quorum = remedy is World.rebuild
        with contextlib.suppress(Killed):
            remedy(world)
            break
        world.left = -1
        remedy(world)
        assert database.identity(world.own.wal) == ([world.members[-1]["ID"], "old"] if world.quorum else ["9", "new"])
        assert [one.get("isLearner") for one in world.members] == [None] * 3
        assert [log.read_text() for log in world.own.data.glob("before-repair-*/member/wal/0.wal")] == ["1 old"]
        assert world.kubelet and not world.own.mark.exists()
    assert effects > 6


@pytest.mark.parametrize(("remedy", "quorum", "why"), [(World.rebuild, False, "too few to replace"), (World.continue_alone, True, "has a quorum again")])
def test_a_remedy_checks_the_quorum_itself(tmp_path, monkeypatch, remedy, quorum, why):
    world = World(tmp_path, monkeypatch)
    world.quorum = quorum
    with pytest.raises(Refused, match=why):
        remedy(world)
    assert "stop" not in world.done and os.listdir(world.own.data) == ["member"]


def mask(unit):
    unit.parent.mkdir(parents=True)
    unit.symlink_to(os.devnull)


@pytest.mark.parametrize("remedy", [World.rebuild, World.continue_alone])
@pytest.mark.parametrize(
    ("obstacle", "why"),
    [
        (lambda world, _patch: vars(world).update(has_images=False), "etcd:.* is not on this host and cannot be pulled"),
        (lambda world, _patch: mask(world.root / "etc/systemd/system/kubelet.service"), "the kubelet is masked"),
        (lambda _world, patch: patch.setattr(os.path, "ismount", lambda path: path.name == "member"), "member is a mount point"),
        (lambda _world, patch: patch.setattr(shutil, "disk_usage", lambda path: Mock(free=0 if path.name == "member" else 2**40)), "has 0 MiB free"),
    ],
)
def test_a_remedy_refuses_before_it_stops_or_removes_anything(tmp_path, monkeypatch, remedy, obstacle, why):
    world = World(tmp_path, monkeypatch)
    world.quorum = remedy is World.rebuild
    obstacle(world, monkeypatch)
    with pytest.raises(Refused, match=why):
        remedy(world)
    assert world.done == []


def test_a_missing_image_is_pulled(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch)
    world.has_images, world.can_pull = False, True
    world.rebuild()
    assert world.has_images and "stop" in world.done


@pytest.mark.parametrize(("version", "learner", "why"), [("3.7.0", True, "cp4 is a learner"), ("3.6.8", False, "cp4 is down"), ("3.7.0", False, "")])
def test_a_running_member_is_not_removed_if_etcd_would_not_take_it_back(tmp_path, monkeypatch, version, learner, why):
    world = World(tmp_path, monkeypatch)
    world.version = version
    world.members.append({"ID": "14", "name": "cp4", "peerURLs": ["https://198.18.79.14:2380"], "clientURLs": [], "isLearner": learner})
    monkeypatch.setattr(remedies.pods, "running", lambda *_arguments: ["stop"] * ("stop" not in world.done))
    monkeypatch.setattr(remedies, "Deadline", lambda seconds: Deadline(0 if seconds == 15 else 5))
    with pytest.raises(Refused, match=why) if why else contextlib.nullcontext():
        world.rebuild()
    assert (world.done == []) == bool(why)


def test_room_is_made_with_the_leader_last_and_proved_by_a_write(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch)
    world.alarms, world.size = ["2", "77"], member.DEFAULT_QUOTA
    with pytest.raises(Refused, match="NOSPACE is still raised.* The largest resources: /registry/pods"):
        space.make_room(world.own, tmp_path, 1)
    assert world.done == [f"{verb} {number}" for number in (2, 3, 1) for verb in ("compaction", "defragment")]
    world.size = 1800 << 20
    assert space.make_room(world.own, tmp_path, 1).startswith("live data takes 1800 of etcd's 2048 MiB")
    assert (world.alarms, world.done[-2:]) == ([], ["put 1", "deleterange 1"])


def test_a_restore_keeps_what_a_repair_has_moved_aside(tmp_path):
    own = host(tmp_path)
    (own.data / "member").rename(own.data / "before-repair-1")
    own.staged.mkdir()
    reset(lambda *_arguments, **_options: Result(0, "", ""), "unix:///none", False, tmp_path, keep_data=tmp_path / "kept")
    assert sorted(os.listdir(tmp_path / "kept")) == ["before-repair-1", own.staged.name]


def test_the_advice_for_live_data_names_a_quota_that_repair_applies(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch)
    world.alarms, world.size = ["2"], member.DEFAULT_QUOTA
    with pytest.raises(Refused, match=r'{name: quota-backend-bytes, value: "4294967296"} .* run `ansible-playbook quorum.kubeadm.repair`'):
        space.make_room(world.own, tmp_path, 1)


@pytest.mark.parametrize("starts", [True, False])
def test_the_quota_is_raised_once_or_taken_back(tmp_path, monkeypatch, starts):
    world, wait_up = World(tmp_path, monkeypatch), Mock(side_effect=[None if starts else space.NotUp("etcd keeps exiting"), None])
    monkeypatch.setattr(space.static_pods, "wait_up", wait_up)
    manifest = tmp_path / "etc/kubernetes/manifests/etcd.yaml"
    if starts:
        for _run in range(2):
            space.raise_quota(member.local(tmp_path), 2**32, world.run, tmp_path)
        assert set(manifest.read_text().splitlines()) ^ set(MANIFEST.splitlines()) == {"    - --quota-backend-bytes=4294967296"}
        assert wait_up.call_count == 1
    else:
        with pytest.raises(Refused, match="old quota again.* keeps exiting"):
            space.raise_quota(world.own, 2**32, world.run, tmp_path)
        assert manifest.read_text() == MANIFEST


def test_a_member_without_a_quorum_keeps_its_quota(tmp_path, monkeypatch):
    world = World(tmp_path, monkeypatch)
    world.quorum = False
    with pytest.raises(Refused, match="not part of a quorum"):
        space.raise_quota(world.own, 2**32, world.run, tmp_path)
    assert member.local(tmp_path).quota == member.DEFAULT_QUOTA
