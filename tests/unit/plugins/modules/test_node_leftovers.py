# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that leaves keeps no secret of the cluster, and nothing is lost."""

from __future__ import annotations

import shutil
import struct
import tarfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import checksum
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import MAGIC
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_remains
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import dnf_text
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.steps import node_leftovers

from builders.machines import lay_out

SECRET, STORE, PAGE = "planted-value", "var/lib/quorum.kubeadm", 4096
SNAPSHOTS, DATABASE = f"{STORE}/snapshots", "var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db"
DATA = (
    f"{SNAPSHOTS}/before-1.37.2-20270101T000000Z.db",
    f"{SNAPSHOTS}/timer-20270101T000000Z.db",
    f"{SNAPSHOTS}/timer-20270104T000000Z.db",
    f"{STORE}/replaced/1/etcd/member/snap/db",
    f"{STORE}/backups/etc/kubernetes/enc.yaml.5d41402a",
    f"{STORE}/removed-static-pods/1/var/lib/kubelet/config.json",
    f"{STORE}/removed-nodes/cp9-5d41402a.tar.gz",
    "var/log/kubernetes/audit/audit.log",
    "var/log/api/audit.log",
    "var/log/api/audit-2027-01-01T00-00-00.000.log",
)
MOVED = {
    **dict.fromkeys(DATA, SECRET),
    "etc/containerd/certs.d/docker.io/hosts.toml": f'[host."https://m".header]\n  Authorization = "Basic {SECRET}"',
    "etc/containerd/proxy.env": f'HTTP_PROXY="http://a:{SECRET}@proxy"',
    "etc/apt/apt.conf.d/99quorum-kubeadm-proxy": f'Acquire::http::Proxy "http://a:{SECRET}@proxy";',
    "etc/apt/auth.conf.d/quorum-kubeadm-kubernetes.conf": f"machine m login a password {SECRET}",
    "etc/apt/sources.list.d/kubernetes.sources": "URIs: https://m",
    "etc/yum.repos.d/docker-ce.repo": f"baseurl = https://m\npassword = {SECRET}",
}
DELETED = dict.fromkeys((f"{SNAPSHOTS}/timer-20270102T000001Z.db", "var/log/pods/a_b_c/d/0.log", "run/helm-x/values.yaml"), SECRET)
KEPT = {"etc/containerd/certs.d/quay.io/hosts.toml": 'server = "https://m"', "var/log/api/other.log": "", "etc/apt/sources.list.d/containerd.sources": ""}


class Hosts:
    """One that leaves, and one that stays."""

    def __init__(self, directory: Path) -> None:
        dnf = dnf_text("[main]\ngpgcheck=1\n", f"http://a:{SECRET}@proxy")
        self.leaving = lay_out(directory / "leaving", {**MOVED, **DELETED, **KEPT, "etc/dnf/dnf.conf": dnf})
        self.staying = lay_out(directory / "staying", {f"{SNAPSHOTS}/timer-2027010{day}T000000Z.db": "" for day in (2, 3)})
        self.ran: list[str] = []
        self.warnings: list[str] = []

    def _run(self, argv: Sequence[str], _stdin: str | None = None) -> Result:
        self.ran.append(argv[1])
        return Result(0, "", "")

    def step(self, step: str, check_mode: bool = False, **params: Any) -> dict[str, Any]:
        root = self.staying if step in ("offer", "accept") else self.leaving
        given = {"step": step, "name": "cp3", "audit_log": "/var/log/api/audit.log", **params}
        return node_leftovers.work(given, check_mode, self._run, root, self.warnings.append)

    def hand_over(self) -> dict[str, str]:
        packed = self.step("pack", offer=self.step("offer")["offer"])
        shutil.copy(packed["path"], self.staying / Path(packed["path"]).relative_to(self.leaving))
        path = Path(self.step("accept", name="cp3", checksum=packed["checksum"])["path"])
        assert (packed["parts"], path.stat().st_mode & 0o77, path.parent.stat().st_mode & 0o77) == (1, 0, 0)
        with tarfile.open(path) as archive:
            return {member.name: file.read().decode() for member in archive if (file := archive.extractfile(member))}

    @property
    def files(self) -> dict[str, bytes]:
        return {str(path.relative_to(self.leaving)): path.read_bytes() for path in self.leaving.rglob("*") if path.is_file()}


@pytest.fixture(name="hosts")
def fixture_hosts(tmp_path: Path) -> Hosts:
    return Hosts(tmp_path)


def test_what_has_no_other_copy_moves_and_no_secret_stays(hosts: Hosts) -> None:
    assert hosts.hand_over() == MOVED
    assert hosts.step("delete")["changed"]
    assert hosts.files == {path: text.encode() for path, text in {**KEPT, "etc/dnf/dnf.conf": "[main]\ngpgcheck=1\n"}.items()}
    assert hosts.step("pack", offer=hosts.step("offer")["offer"]) == {"changed": False, "parts": 0} and not hosts.step("delete")["changed"]


def test_the_clusters_only_scheduled_snapshots_all_move(hosts: Hosts) -> None:
    shutil.rmtree(hosts.staying / SNAPSHOTS)
    assert sum("/timer-" in path for path in hosts.hand_over()) == 3


def test_a_repeated_run_makes_no_second_archive(hosts: Hosts) -> None:
    assert hosts.hand_over() == hosts.hand_over()
    assert len(list((hosts.staying / node_remains.HANDED_OVER).iterdir())) == 1


def test_machines_that_leave_at_once_do_not_share_a_file(hosts: Hosts) -> None:
    assert len({hosts.step("pack", name=name, offer=hosts.step("offer")["offer"])["path"] for name in ("w1", "w2")}) == 2


def test_check_mode_changes_nothing(hosts: Hosts) -> None:
    before = hosts.files
    assert hosts.step("pack", True, offer=hosts.step("offer")["offer"])["changed"] and hosts.step("delete", True)["changed"]
    assert hosts.files == before


def test_an_archive_that_does_not_fit_or_is_damaged_is_refused(hosts: Hosts) -> None:
    before = hosts.files
    with pytest.raises(Refused, match="has room for 0. Copy or delete what you can"):
        hosts.step("pack", offer={"room": 10, "snapshots": []})
    lay_out(hosts.staying, {f"{STORE}/leaving-cp3.tar.gz": "a part"})
    with pytest.raises(Refused, match="damaged on their way"):
        hosts.step("accept", name="cp3", checksum="0" * 64)
    assert hosts.files == before and not (hosts.staying / node_remains.HANDED_OVER).exists()


@pytest.mark.parametrize(
    ("source", "point", "kind", "stays"),
    [
        ("/", SNAPSHOTS, "nfs4", True),
        ("/", "mnt/my\\040backups", "fuse.glusterfs", True),
        ("/srv/all-guests", SNAPSHOTS, "ext4", True),
        ("/", SNAPSHOTS, "xfs", False),
        ("/", "mnt/my\\040backups", "ext4", False),
        ("/volumes/1", "var", "ext4", False),
    ],
)
def test_shared_storage_is_left_alone(hosts: Hosts, source: str, point: str, kind: str, stays: bool) -> None:
    snapshots = hosts.leaving / SNAPSHOTS
    if point.startswith("mnt"):
        (hosts.leaving / "mnt").mkdir()
        snapshots.symlink_to(snapshots.rename(hosts.leaving / "mnt/my backups"))
    lay_out(hosts.leaving, {"proc/self/mountinfo": f"1 0 0:1 / / rw - nfs a:/ rw\n2 1 0:2 {source} /{point} rw shared:1 - {kind} b rw\n"})
    hosts.step("delete")
    assert len(list(snapshots.iterdir())) == 4 * stays and [str(snapshots) in warning for warning in hosts.warnings] == [True] * stays


def test_a_shared_file_of_the_api_servers_survives_a_reset(tmp_path: Path) -> None:
    lay_out(tmp_path, {"srv/policy.yaml": "", "etc/policy.yaml": "", "proc/self/mountinfo": "2 1 0:2 / /srv rw - nfs b rw\n"})
    assert node_remains.files(tmp_path, ["/srv/policy.yaml", "/etc/policy.yaml"]) == [tmp_path / "etc/policy.yaml"]


def page(number: int, flags: int, count: int, content: bytes, overflow: int = 0) -> bytes:
    return (struct.pack("=QHHI", number, flags, count, overflow) + content).ljust(PAGE * (overflow + 1), b"\0")


def leaf(number: int, is_bucket: bool, value: bytes) -> bytes:
    return page(number, 2, 1, struct.pack("=IIII", is_bucket, 16, 1, len(value)) + b"k" + value, len(value) // PAGE)


def meta(at: int, root: int, number: int) -> bytes:
    fields = struct.pack("=IIIIQQQQQ", MAGIC, 2, PAGE, 0, root, 0, 2**64 - 1, 7, number)
    return page(at, 4, 0, fields + struct.pack("=Q", checksum(fields)))


@pytest.mark.parametrize(
    "first",
    [meta(0, 2, 8), meta(0, 2, 10)[:72] + meta(0, 2, 8)[72:], meta(0, 2, 8)[:24] + bytes(PAGE - 24)],
    ids=["older", "newer and torn", "torn before the size of pages"],
)
def test_containerd_forgets_deleted_containers_and_keeps_its_images(hosts: Hosts, first: bytes) -> None:
    """By bbolt's layout: the last whole transaction has a bucket with a branch to a long value; the other one leads to the container."""
    metas = [first, meta(1, 3, 9)]
    used = leaf(3, True, struct.pack("=QQ", 4, 0)) + page(4, 1, 1, struct.pack("=IIQ", 16, 1, 5) + b"k") + leaf(5, False, b"k8s.io" * 1000)
    freed = leaf(2, False, SECRET.encode())
    path = lay_out(hosts.leaving, {DATABASE: ""}) / DATABASE
    path.write_bytes(b"".join([*metas, freed, used, freed]))
    hosts.step("delete")
    assert path.read_bytes() == b"".join([*metas, bytes(PAGE), used, bytes(PAGE)])
    assert hosts.ran == ["is-active", "stop", "start"]


def test_a_containerd_that_never_served_kubernetes_is_left_alone(hosts: Hosts) -> None:
    """Such as Docker's on a proxy."""
    lay_out(hosts.leaving, {DATABASE: "moby"})
    assert hosts.step("delete")["changed"] and (hosts.ran, hosts.files[DATABASE]) == ([], b"moby")
