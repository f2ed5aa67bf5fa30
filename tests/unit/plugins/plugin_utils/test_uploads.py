# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Uploaded archives, from the inputs to the restore. age and rclone are the real programs."""

from __future__ import annotations

import json
import socket
import subprocess
import tempfile
import threading
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import archive
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads import status, uploader
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import Bucket, Directory
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import ArchiveName
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd_lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_cluster
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.download import Unavailable, local_archive, newest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import place

from builders.cluster_plan import plan, request
from builders.machines import lay_out
from builders.needs import need
from builders.refusals import told
from builders.snapshot_archive import CONTENTS, SNAPSHOT, described, loader, parts
from builders.uploads import INPUTS, RECIPIENT, S3
from builders.verification import NOW, healthy

TAKEN = archive.taken_at(described(False))
IDS = ("aaaaaaaa", "11111111")


def inputs(**changes):
    return {f"cluster_{key}": value for key, value in {**INPUTS, **changes}.items()}


def name(hours, ca=IDS[0], etcd=IDS[1], cluster="production"):
    return str(ArchiveName(TAKEN + timedelta(hours=hours), cluster, ca, etcd))


def new_key(path):
    need("age", "age-keygen")
    return subprocess.run(["age-keygen", "-o", path], capture_output=True, text=True, check=True).stderr.split()[-1]


def test_the_plan_has_no_credential():
    made = plan(inputs=inputs())
    assert made["inputs"]["snapshot_recipients"] == [RECIPIENT]
    assert "HIDDEN" not in str(made)


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"snapshot_schedule": ""}, "cluster_snapshot_schedule: is not set"),
        ({"snapshot_recipients": []}, "age-keygen -o"),
        ({"snapshot_recipients": RECIPIENT[:10] + RECIPIENT[:9:-1]}, "is mistyped"),
        ({"snapshot_recipients": "AGE-SECRET-KEY-1HIDDEN"}, "is a secret key"),
        ({"snapshot_destination": "https://s3.example.org/backups"}, "names a server"),
        ({"snapshot_destination": "s3://id:HIDDEN/x@backups"}, "contains credentials"),
        ({"snapshot_destination": "backups/a"}, "neither a bucket nor a directory"),
        ({"snapshot_destination_keep": -1}, "0 to delete nothing"),
        ({"snapshot_s3": {}}, "cluster_snapshot_s3: is not set"),
        ({"snapshot_s3": {"access_key_id": "HIDDEN"}}, "has no secret_access_key"),
        ({"snapshot_s3": {**S3, "secret_key": "HIDDEN"}}, "did you mean secret_access_key?"),
        ({"snapshot_s3": {"secret_access_key:HIDDEN": None}}, "has the unknown key secret_access_key"),
        ({"snapshot_s3": {**S3, "env_auth": "yes"}}, "both env_auth and an access key"),
        ({"snapshot_s3": {**S3, "endpoint": "https://id:HIDDEN@s3.example.org"}}, "contains credentials"),
        ({"snapshot_s3": {**S3, "ca": "/etc/ca.crt"}}, "not its path"),
    ],
)
def test_wrong_inputs_are_refused_without_showing_secrets(changes, words):
    (line,) = told(request(inputs=inputs(**changes)))
    assert words in line
    assert "HIDDEN" not in line


@pytest.fixture(name="encrypted")
def encrypted_archive(tmp_path):
    with uploader.encrypting(tmp_path / "archive", [RECIPIENT, new_key(tmp_path / "key")]) as pipe:
        archive.write_tar(pipe, described(False), CONTENTS, parts())
    return tmp_path / "archive"


def test_an_archive_opens_with_any_of_its_keys_also_from_a_vault(encrypted, tmp_path):
    assert b"PRIVATE KEY" not in encrypted.read_bytes()
    (tmp_path / "key").write_bytes(vault.encrypt(loader("right"), (tmp_path / "key").read_bytes()))
    opened = vault.opened_archive(loader("right"), str(encrypted), str(tmp_path / "key"))
    opened.extract(tmp_path / "etcd.db")
    assert (opened.contents, (tmp_path / "etcd.db").read_bytes()) == (CONTENTS, SNAPSHOT)


@pytest.mark.parametrize(("key", "cut", "words"), [(None, None, "no identity file"), ("other", None, "for other keys"), ("key", -1, "damaged or incomplete")])
def test_an_archive_that_does_not_open(encrypted, tmp_path, key, cut, words):
    new_key(tmp_path / "other")
    encrypted.write_bytes(encrypted.read_bytes()[:cut])
    with pytest.raises(RefusedValue, match=words):
        vault.opened_archive(loader(None), str(encrypted), key and str(tmp_path / key))


@pytest.mark.parametrize("has_tmpdir", [False, True])
def test_a_full_disk_is_named_and_is_not_tmp(encrypted, tmp_path, monkeypatch, has_tmpdir):
    used = []
    monkeypatch.setenv("TMPDIR", str(tmp_path) if has_tmpdir else "")
    monkeypatch.setattr("tempfile.tempdir", None)
    monkeypatch.setattr("tempfile.TemporaryFile", lambda **options: used.append(options.get("dir")) or open("/dev/full", "wb"))
    with pytest.raises(RefusedValue, match="needs 1 MiB in .* set TMPDIR"):
        vault.opened_archive(loader(None), str(encrypted), str(tmp_path / "key"))
    assert used == [str(tmp_path) if has_tmpdir else vault.constants.DEFAULT_LOCAL_TMP]


@pytest.mark.needs("age")
def test_an_error_of_age_is_reported(tmp_path):
    with pytest.raises(Refused, match="malformed recipient"), uploader.encrypting(tmp_path / "archive", ["age1x"]) as pipe:
        pipe.write(bytes(2**20))


def stored(tmp_path, files, keep, began=None, since=""):
    lay_out(tmp_path, {"archive": "new", **{f"storage/{file}": "old" for file in files}})
    return uploader.store(Directory(tmp_path / "storage"), IDS, began or datetime.now(UTC), keep, tmp_path / "archive", lambda: described(False), (), since)


@pytest.mark.parametrize(("keep", "hours"), [(0, [-2, -1, 0]), (1, [0]), (2, [-1, 0])])
def test_only_the_oldest_archives_of_this_cluster_are_deleted(tmp_path, keep, hours):
    others = ["notes.txt", name(-9, ca="bbbbbbbb"), name(-9, etcd="22222222"), name(-9, cluster="production-2"), name(10**6)]
    stored(tmp_path, [*others, name(-2), name(-1), f".{name(-3)}.partial"], keep)
    assert set(Directory(tmp_path / "storage").names()) == {*others, *map(name, hours)}


@pytest.mark.parametrize(
    ("before", "recipients", "hours"),
    [
        ({"recipients": ["a"], "since": ""}, ["b"], [-3, 0]),
        ({}, ["b"], [-3, 0]),
        ({"recipients": ["a", "b"], "since": ""}, ["b", "c"], [0]),
        ({"unfinished": False}, ["b"], [0]),
    ],
    ids=["another key", "a new host", "a key stays", "an earlier release"],
)
def test_archives_for_a_new_key_do_not_replace_those_for_the_old_one(tmp_path, before, recipients, hours):
    changed = uploader.with_recipients(before, recipients, TAKEN - timedelta(hours=2))
    stored(tmp_path, [name(-3), name(-2), name(-1)], 1, since=uploader.with_recipients(changed, recipients, TAKEN)["since"])
    assert set(Directory(tmp_path / "storage").names()) == set(map(name, hours))


def test_the_archive_that_another_control_plane_has_just_uploaded_is_enough(tmp_path):
    found, problem = stored(tmp_path, [name(-2), name(-1)], 1, began=TAKEN - timedelta(hours=1, seconds=-5))
    assert (str(found), problem, sorted(Directory(tmp_path / "storage").names())) == (name(-1), "", [name(-2), name(-1)])


def test_a_full_disk_leaves_the_destination_as_it_was(tmp_path, monkeypatch):
    def full(*_arguments):
        raise OSError("No space left on device")

    monkeypatch.setattr("os.fsync", full)
    with pytest.raises(OSError, match="No space"):
        stored(tmp_path, [name(-1)], 1)
    assert Directory(tmp_path / "storage").names() == [name(-1)]


def test_a_directory_that_is_not_mounted_is_refused(tmp_path):
    lay_out(tmp_path, {status.SETTINGS: ""})
    with pytest.raises(Refused, match="mount the storage"):
        uploader.checked_destination({"destination": str(tmp_path), "s3": {}, "proxy": {}}, tmp_path)


@pytest.mark.needs("rclone")
def test_errors_of_rclone_are_one_line_without_credentials():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        bucket = Bucket("s3://backups/a/", {**S3, "endpoint": f"http://127.0.0.1:{closed.getsockname()[1]}"}, {})
        with pytest.raises(OSError, match=r"^s3://backups/a: [^?\n]*connection refused$"):
            bucket.names()
    assert "HIDDEN" not in bucket.reason("2026/12/28 12:00:00 Failed to lsf: InvalidAccessKeyId: The key 'HIDDENID' is not valid")


def test_the_lock_is_renewed_while_it_is_held(monkeypatch):
    renewed = threading.Event()

    def ask(path, _body):
        if path == "/v3/lease/keepalive":
            renewed.set()
        return {"header": {"cluster_id": "1"}, "ID": "7"}

    monkeypatch.setattr(etcd_lock, "HELD", 0.1)
    monkeypatch.setattr(etcd_lock, "asker_with", lambda *_arguments: ask)
    with etcd_lock.turn(None, ""):
        assert renewed.wait(120)


def test_the_status_of_a_running_upload_a_crashed_one_and_a_new_destination(tmp_path, monkeypatch):
    def read():
        found = status.read_uploads(lambda _argv: Result(0, "", ""), tmp_path)
        return found["url"], found["problem"]

    monkeypatch.setattr("os.fchown", lambda *_arguments: None)
    lay_out(tmp_path, {status.SETTINGS: json.dumps({"destination": "s3://old/"})})
    with status.attempt(tmp_path) as result:
        assert read() == (None, "")
        result.update(last="2026-12-28T12:00:00Z", url="s3://old/a")
    assert read() == ("s3://old/a", "")
    with pytest.raises(MemoryError), status.attempt(tmp_path):
        raise MemoryError
    assert read() == ("s3://old/a", status.INTERRUPTED)
    lay_out(tmp_path, {status.SETTINGS: json.dumps({"destination": "s3://new"})})
    assert read()[0] is None


@pytest.mark.parametrize(
    ("changes", "passed", "words"),
    [
        ({}, True, "the newest is s3://a/b"),
        ({"last": None}, True, "none has been uploaded yet"),
        ({"problem": "denied"}, False, "cp1, cp2, cp3: the last upload failed: denied"),
        ({"scheduled": False}, False, "the timer does not run"),
        ({"due": f"{NOW - timedelta(hours=2):%FT%TZ}"}, False, "is missing"),
    ],
)
def test_verify(changes, passed, words):
    world = healthy()
    world.plan["inputs"]["snapshot_destination"] = "s3://a"
    for found in world.found.values():
        found["uploads"] = {"scheduled": True, "last": f"{NOW:%FT%TZ}", "url": "s3://a/b", "due": f"{NOW:%FT%TZ}", "problem": "", **changes}
    (check,) = (one for one in world.verdict() if one.name.startswith("Archives"))
    assert (check.passed, check.warning, words in check.detail) == (passed, "last" in changes, True)


@pytest.mark.parametrize(
    ("changes", "marks"), [({}, (True, False)), ({"last": None}, (True, True)), ({"due": f"{NOW - timedelta(hours=2):%FT%TZ}"}, (False, False))]
)
def test_verify_of_local_snapshots_needs_one_that_is_on_time(changes, marks):
    world = healthy()
    world.plan["inputs"]["snapshot_schedule"] = "daily"
    for host, found in world.found.items():
        found["snapshots"] = {"scheduled": True, "failed": False, "last": f"{NOW:%FT%TZ}", "due": f"{NOW:%FT%TZ}", **(changes if host == "cp2" else {})}
    (check,) = (one for one in world.verdict() if one.name.startswith("etcd's snapshots"))
    assert (check.passed, check.warning) == marks


def verdict_on(tmp_path, uploaded):
    """Of control planes whose directory /mnt is in tmp_path/HOST, and of which cp1 has uploaded this archive."""
    world = healthy()
    world.plan["inputs"]["snapshot_destination"] = "/mnt"
    for host in ("cp1", "cp2", "cp3"):
        lay_out(tmp_path / host, {status.SETTINGS: json.dumps({"destination": "/mnt"})})
        last = {"last": f"{NOW:%FT%TZ}", "url": f"/mnt/{uploaded}"} if host == "cp1" and uploaded else {}
        world.found[host]["uploads"] = {**status.read_uploads(run, tmp_path / host, thorough=True), "scheduled": True, **last}
    (check,) = (one for one in world.verdict() if one.name.startswith("Archives"))
    return check


@pytest.mark.needs("linux")
def test_verify_needs_every_control_plane_to_see_the_newest_archive(tmp_path, monkeypatch):
    monkeypatch.setattr(status, "IN_MEMORY", ())
    lay_out(tmp_path, {f"cp1/mnt/{name(0)}": "", f"cp2/mnt/{name(-1)}": ""})
    check = verdict_on(tmp_path, name(0))
    assert not check.passed
    assert "cp2: the newest archive is not in the directory" in check.detail and "cannot be read: No such file or directory" in check.detail
    # cp3 was read just before the upload ended.
    lay_out(tmp_path, {f"cp2/mnt/{name(0)}": "", f"cp3/mnt/.{name(0)}.partial": ""})
    assert verdict_on(tmp_path, name(0)).passed


@pytest.mark.needs("linux", "age")
def test_a_directory_in_memory_fails_verify_before_any_upload_and_takes_none(tmp_path):
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        for host in ("cp1", "cp2", "cp3"):
            (tmp_path / host).mkdir()
            (tmp_path / host / "mnt").symlink_to(memory)
        check = verdict_on(tmp_path, "")
        assert not check.passed and "is in memory (tmpfs)" in check.detail
        with pytest.raises(Refused, match="is in memory"):
            uploader.checked_destination({"destination": memory, "s3": {}, "proxy": {}}, tmp_path / "cp1")


def test_the_newest_archive_is_of_the_cluster_that_the_hosts_belong_to_or_of_its_restored_successor():
    assert newest([name(1), name(2), name(3, ca="bbbbbbbb"), name(4, cluster="other")], "", "production", ["sha256:" + "a" * 64]) == name(2)
    assert newest([name(1), name(2, etcd="00000000")], "", "production", []) == name(2, etcd="00000000")


@pytest.mark.parametrize("files", [[name(1), name(2, ca="bbbbbbbb")], [name(1), name(2, etcd="22222222"), name(3), name(4, etcd="22222222")]])
def test_newest_is_ambiguous_with_a_new_cluster_of_the_same_name_or_a_running_copy(files):
    with pytest.raises(Unavailable, match="2 clusters") as refused:
        newest(files, "s3://a", "production", [])
    assert set(refused.value.problem.write.split()[1::2]) == {f"s3://a/{file}" for file in files[-2:]}


def test_restore_finds_an_archive_and_asks_for_its_key(encrypted, tmp_path):
    path = str(encrypted.rename(tmp_path / name(0)))
    controller = ControllerFiles(str, lambda file: Path(file).read_text(encoding="utf-8"), bytes)
    given = inputs(snapshot_destination=str(tmp_path), name="production")
    for said in ("newest", str(tmp_path), path):
        assert local_archive(said, request(inputs=given, words={"restore_identity": str(tmp_path / "key")}), controller).path == path
        with pytest.raises(Unavailable, match="is not set, and the archive is encrypted"):
            local_archive(said, request(inputs=given), controller)
    assert [place("s3://backups/a"), place("s3:/backups/a")] == [("", "s3://backups/a"), ("s3", "/backups/a")]


@pytest.mark.parametrize(
    "document",
    [None, "clusterName: lab\n", "clusterName: lab\nkubernetesVersion: v1.37.2\nnetworking: {dnsDomain: cluster.local\n"],
    ids=["missing", "cut off", "not YAML"],
)
def test_nothing_is_uploaded_without_a_configuration_that_restore_can_read(document):
    def found(text):
        return parse_cluster([], [{"kind": "ConfigMap", "metadata": {"name": "kubeadm-config"}, "data": {"ClusterConfiguration": text}}])

    uploader.require_configuration(found("clusterName: lab\nkubernetesVersion: v1.37.2\nnetworking: {dnsDomain: cluster.local}\n"))
    with pytest.raises(Refused, match="kubeadm-config is missing or damaged"):
        uploader.require_configuration(found(document))
