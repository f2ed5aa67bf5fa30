# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restored control plane begins with, and what is kept of the one that was there."""

from __future__ import annotations

import gzip
import json
import os
import shutil
from collections.abc import Sequence
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot, replaced_node, restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import file_parts
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import STANDALONE_KUBELET
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, classify, read_traces

from builders.machines import lay_out
from builders.restored_node import FIXTURES, MANIFEST, SNAPSHOT, control_plane

DATABASE, TIMED = "/var/lib/etcd/member/snap/db", "/var/lib/quorum.kubeadm/snapshots/timer-a.db"


def test_the_keys_of_encryption_at_rest_belong_to_them(tmp_path: Path) -> None:
    control_plane(tmp_path, encrypted=True)
    files = shared_keys.read(tmp_path)
    assert len(files) == 9 and files["/etc/kubernetes/encryption.yaml"] == "keys" and shared_keys.missing(files) == []
    (tmp_path / "etc/kubernetes/pki/etcd/ca.key").unlink()
    assert shared_keys.missing(shared_keys.read(tmp_path)) == ["/etc/kubernetes/pki/etcd/ca.key"]


def test_a_file_travels_in_parts(tmp_path: Path) -> None:
    content = bytes(range(256)) * 10
    (tmp_path / "there").write_bytes(content)
    parts = [file_parts.read_part(tmp_path / "there", number, 1000) for number in range(4)]
    assert parts[3] == b""
    target = tmp_path / "new" / "here"
    target.parent.mkdir()
    target.write_bytes(b"something longer that was there before" * 100)
    for number, part in enumerate(parts[:3]):
        file_parts.write_part(target, number, part, 1000)
    assert target.read_bytes() == content


def test_a_part_is_written_for_root_alone(tmp_path: Path) -> None:
    file_parts.write_part(tmp_path / "new" / "file", 0, file_parts.read_part(MANIFEST, 0))
    assert ((tmp_path / "new" / "file").stat().st_mode & 0o777, (tmp_path / "new").stat().st_mode & 0o777) == (0o600, 0o700)


def test_it_begins_with_what_was_staged(tmp_path: Path) -> None:
    (tmp_path / "etc").mkdir(mode=0o755)
    restored_node.stage_files(tmp_path, {"/etc/kubernetes/pki/ca.crt": "certificate", "/etc/kubernetes/pki/etcd/ca.key": "key"})
    staged = tmp_path / "var/lib/quorum.kubeadm/restore"
    assert staged.stat().st_mode & 0o777 == 0o700
    (staged / "data/member/wal").mkdir(parents=True)
    restored_node.begin(tmp_path)
    pki = tmp_path / "etc/kubernetes/pki"
    assert ((pki / "ca.crt").read_text(), (pki / "ca.crt").stat().st_mode & 0o777) == ("certificate", 0o644)
    assert ((pki / "etcd/ca.key").read_text(), (pki / "etcd/ca.key").stat().st_mode & 0o777) == ("key", 0o600)
    assert (tmp_path / "etc").stat().st_mode & 0o777 == 0o755
    assert (tmp_path / "var/lib/etcd/member/wal").is_dir() and not staged.exists()
    # By this the next run knows that a cluster which lives is one that is being restored.
    assert (tmp_path / "var/lib/quorum.kubeadm/restoring").is_dir()
    restored_node.end(tmp_path)
    assert not (tmp_path / "var/lib/quorum.kubeadm/restoring").exists()


def test_what_is_replaced_is_kept(tmp_path: Path) -> None:
    control_plane(tmp_path)
    found: list[str] = []

    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        found.extend([f"{argv[1]} {(tmp_path / 'var/lib/etcd/member').exists()}"] if argv[0] == "kubeadm" else [])
        return Result(0, "", "")

    kept = replaced_node.set_aside(tmp_path, runner, "unix:///run/containerd/containerd.sock", "now")
    assert kept == tmp_path / "var/lib/quorum.kubeadm/replaced/now"
    # etcd still has its data until kubeadm has stopped it.
    assert found == ["reset True"]
    assert (kept / "etcd/member/snap/db").read_text() == "data" and (kept / "kubernetes/pki/ca.key").exists()
    assert kept.stat().st_mode & 0o777 == 0o700
    assert not (tmp_path / "var/lib/etcd/member").exists() and list((tmp_path / "etc/kubernetes/pki").iterdir()) == []


def test_its_pod_network_goes_before_it_is_a_clean_machine(tmp_path: Path) -> None:
    control_plane(tmp_path)
    configuration = tmp_path / "etc/cni/net.d/10-podnet.conflist"
    configuration.parent.mkdir(parents=True)
    configuration.write_text("{}")
    (tmp_path / "proc").mkdir()
    removed: list[str] = []

    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        said = " ".join(argv)
        if argv[0] == "kubeadm":
            (tmp_path / "etc/kubernetes/manifests/kube-apiserver.yaml").unlink()
        if "delete" in argv:
            assert classify(read_traces(tmp_path)) == "half_joined"
            removed.append(argv[-1])
        return Result(0, json.dumps([{"dst": "default"}, {"dst": "10.244.2.0/24"}]) if said == "ip -json -4 route" else "", "")

    replaced_node.set_aside(tmp_path, runner, "", "now", ["10.244.0.0/16"])
    assert removed == ["10.244.2.0/24"] and not configuration.exists() and classify(read_traces(tmp_path)) == "clean"


def test_a_machine_that_has_nothing_is_left_alone(tmp_path: Path) -> None:
    assert replaced_node.set_aside(tmp_path, lambda argv, stdin=None: Result(1, "", "not to be run"), "", "now") is None


def test_the_past_is_forgotten() -> None:
    calls: list[str] = []

    def node(name: str, control_plane: bool, **marks: str) -> dict[str, object]:
        labels = {"node-role.kubernetes.io/control-plane": ""} if control_plane else {}
        return {"kind": "Node", "metadata": {"name": name, "labels": labels, "annotations": {f"quorum.kubeadm/{mark}": run for mark, run in marks.items()}}}

    def runner(argv: Sequence[str], stdin: str | None, seconds: float) -> Result:
        calls.append(" ".join(argv[3:]))
        nodes = [node("cp1", True), node("cp2", True), node("cp3", True), node("w1", False, maintenance="run", **{"cordoned-by": "run"})]
        nodes[2]["spec"] = nodes[3]["spec"] = {"taints": [{"key": "quorum.kubeadm/drain-pending", "effect": "PreferNoSchedule"}]}
        return Result(0, json.dumps({"kind": "NodeList", "items": nodes}) if "get" in argv else "", "")

    restored_node.forget_the_past(Kubectl("admin.conf", Deadline(5), runner), "cp1")
    assert [call for call in calls if "delete" in call] == [
        "delete node cp2 --ignore-not-found --wait=false",
        "delete node cp3 --ignore-not-found --wait=false",
        "--namespace=kube-system delete lease quorum.kubeadm kube-controller-manager kube-scheduler --ignore-not-found --wait=false",
        "--namespace=default delete endpointslice kubernetes-endpoint --ignore-not-found",
        "delete --raw /api/v1/namespaces/kube-system/pods?labelSelector=tier%3Dcontrol-plane&fieldSelector=spec.nodeName%21%3Dcp1&gracePeriodSeconds=0",
    ]
    assert [call for call in calls if call.startswith("taint")] == ["taint node w1 quorum.kubeadm/drain-pending-"]
    # The snapshot was taken while a procedure had it out of service.
    assert calls[-1].startswith("patch node w1") and '"unschedulable": null' in calls[-1] and '"quorum.kubeadm/maintenance": null' in calls[-1]


@pytest.fixture(name="survivor")
def surviving_node(tmp_path: Path) -> Path:
    """A control plane whose etcd does not answer, with its data and a snapshot of its timer."""
    control_plane(tmp_path)
    (tmp_path / "etc/kubernetes/pki/ca.crt").write_bytes((FIXTURES / "node" / "ca.crt").read_bytes())
    (tmp_path / DATABASE.lstrip("/")).write_bytes(SNAPSHOT[:-32])
    timed = tmp_path / TIMED.lstrip("/")
    timed.parent.mkdir(parents=True)
    timed.write_bytes(SNAPSHOT)
    return tmp_path


def test_what_a_cluster_can_be_restored_from(survivor: Path) -> None:
    for path in (DATABASE, TIMED):
        found = restored_node.find(survivor, path)
        assert found["problem"] is None and found["taken"] and found["ca_hash"] and found["ca_hash"].startswith("sha256:1428"), path
        # The member's own go on changing.
        assert found["revision"] == (2 if path == TIMED else None)
    assert restored_node.data_revision(survivor) == 2 and restored_node.data_revision(survivor / "etc") is None
    # Whole pages of a snapshot that was cut off look like a database, and are none.
    os.truncate(survivor / TIMED.lstrip("/"), 8192)
    assert "cut off" in str(restored_node.find(survivor, TIMED)["problem"])
    (survivor / "etc/kubernetes/pki/sa.key").unlink()
    assert "this node lacks /etc/kubernetes/pki/sa.key" in str(restored_node.find(survivor, DATABASE)["problem"])
    assert "No such file" in str(restored_node.find(survivor, "/srv/none.db")["problem"])


@pytest.mark.parametrize("killed", ["before it was stopped", "while it began"])
def test_a_killed_run_has_not_lost_what_it_began_with(survivor: Path, killed: str) -> None:
    os.utime(survivor / DATABASE.lstrip("/"), (0, 0))
    restored_node.stage_own(survivor, DATABASE)
    staged = survivor / "var/lib/quorum.kubeadm/restore"
    replaced_node.set_aside(survivor, lambda argv, stdin=None: Result(0, "", ""), "", "now")
    if killed == "while it began":
        (staged / "data/member").mkdir(parents=True)
        restored_node.begin(survivor)
        replaced_node.set_aside(survivor, lambda argv, stdin=None: Result(0, "", ""), "", "later")
    found = restored_node.find(survivor, DATABASE)
    assert found["problem"] is None and found["ca_hash"] and found["taken"] == "1970-01-01T00:00:00Z"
    restored_node.stage_own(survivor, DATABASE)
    assert (staged / "etcd.db").read_bytes() == SNAPSHOT[:-32] and (staged / "files/etc/kubernetes/pki/sa.key").exists()


def test_a_database_that_was_set_aside_is_not_taken_from_the_running_member(survivor: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kept = "/var/lib/quorum.kubeadm/replaced/now/etcd/member/snap/db"
    (survivor / kept.lstrip("/")).parent.mkdir(parents=True)
    (survivor / kept.lstrip("/")).write_bytes(SNAPSHOT[:-32] + bytes(512))
    monkeypatch.setattr(restored_node, "local_endpoints", lambda _root: ["https://127.0.0.1:2379"])
    monkeypatch.setattr(restored_node, "client", lambda _root: None)
    monkeypatch.setattr(etcd_snapshot, "fetch", lambda _url, path, _context: path.write_bytes(SNAPSHOT))
    for path, content in ((kept, SNAPSHOT[:-32] + bytes(512)), (DATABASE, SNAPSHOT)):
        restored_node.stage_own(survivor, path)
        assert (survivor / "var/lib/quorum.kubeadm/restore/etcd.db").read_bytes() == content


def test_a_dedicated_etcd_host_needs_no_keys_and_keeps_the_staged_copy_until_its_member_starts(survivor: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(restored_node, "local_endpoints", lambda _root: [])
    shutil.rmtree(survivor / "etc/kubernetes/pki")
    lay_out(survivor, {STANDALONE_KUBELET: "", ETCD_MANIFEST: ""})
    assert restored_node.find(survivor, DATABASE)["problem"] is None
    restored_node.stage_own(survivor, DATABASE)
    (survivor / ETCD_MANIFEST).unlink()
    os.truncate(survivor / DATABASE.lstrip("/"), 8192)
    restored_node.stage_own(survivor, DATABASE)
    assert (survivor / "var/lib/quorum.kubeadm/restore/etcd.db").read_bytes() == SNAPSHOT[:-32]


def test_the_keys_for_a_dedicated_etcd_outlast_a_killed_restore(survivor: Path) -> None:
    keys = restored_node.keys_to_restore(survivor)
    restored_node.stage_own_keys(survivor)
    restored_node.begin(survivor, with_data=False)
    replaced_node.set_aside(survivor, lambda argv, stdin=None: Result(0, "", ""), "", "now")
    assert keys and restored_node.keys_to_restore(survivor) == keys
    restored_node.stage_own_keys(survivor)
    assert (survivor / "var/lib/quorum.kubeadm/restore/files/etc/kubernetes/pki/sa.key").exists()


def test_a_copy_of_data_that_change_meanwhile_is_none(survivor: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Their member has given no snapshot, and writes on."""
    copy = shutil.copyfile

    def while_it_writes(source: Path, target: Path) -> None:
        copy(source, target)
        with source.open("r+b") as database:
            database.seek(8192)
            database.write(b"another page")

    monkeypatch.setattr(shutil, "copyfile", while_it_writes)
    with pytest.raises(etcd_snapshot.SnapshotError, match=r"snap/db was written to while it was copied, and its etcd gives no snapshot \(nobody to ask\)"):
        restored_node.stage_own(survivor, DATABASE)
    monkeypatch.undo()
    restored_node.stage_own(survivor, DATABASE)
    assert (survivor / "var/lib/quorum.kubeadm/restore/etcd.db").read_bytes() == (survivor / DATABASE.lstrip("/")).read_bytes()


def test_the_data_of_a_member_do_not_fill_its_disk(survivor: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_bavail=32 << 10, f_frsize=4096))
    with pytest.raises(etcd_snapshot.NoRoomError, match="quorum.kubeadm has 128 MiB free"):
        restored_node.stage_own(survivor, DATABASE)
    assert not (survivor / "var/lib/quorum.kubeadm/restore").exists()


def test_what_a_run_staged_that_went_no_further_is_not_what_the_node_has_now(survivor: Path) -> None:
    restored_node.stage_own(survivor, DATABASE)
    (survivor / DATABASE.lstrip("/")).write_bytes(SNAPSHOT[:-32] + bytes(512))
    restored_node.stage_own(survivor, DATABASE)
    assert (survivor / "var/lib/quorum.kubeadm/restore/etcd.db").stat().st_size == len(SNAPSHOT) - 32 + 512


@pytest.mark.parametrize("has_begun", [False, True])
@pytest.mark.parametrize("path", [TIMED, "/root/other.db"])
def test_the_run_after_a_killed_one_takes_the_snapshot_that_it_names(survivor: Path, path: str, has_begun: bool) -> None:
    restored_node.stage_own(survivor, TIMED)
    shutil.rmtree(survivor / "etc/kubernetes")
    if has_begun:
        os.rename(survivor / restored_node.STAGED[1:], survivor / restored_node.BEGUN[1:])
    other = gzip.decompress((FIXTURES / "restore/encrypted.db.gz").read_bytes())
    (survivor / "root").mkdir(exist_ok=True)
    (survivor / path[1:]).write_bytes(other)
    found = restored_node.find(survivor, path)
    assert (found["problem"], found["sha256"]) == (None, other[-32:].hex())
    restored_node.stage_own(survivor, path)
    staged = survivor / restored_node.STAGED[1:]
    assert (staged / "etcd.db").read_bytes() == other and (staged / "files/etc/kubernetes/pki/sa.key").exists()
