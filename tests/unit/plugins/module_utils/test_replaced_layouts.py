# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a reset keeps of the owner's, and where a restore puts etcd's data when they are not in the usual directory."""

from __future__ import annotations

import gzip
import json
import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import replaced_node, restored_node, snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.address_movers import read_movers
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import Directories, directories_in, usual_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import owners_files, rehearsal
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Described
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import empty, reset
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning import Cleaning
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, classify, read_traces

from builders.machines import lay_out
from builders.restored_node import FIXTURES, SNAPSHOT, control_plane

ETCD = (FIXTURES / "node/etcd.yaml").read_text()
MOVED = ETCD.replace("      path: /var/lib/etcd\n", "      path: /var/lib/etcd-restored\n")
FLAG = "    - --data-dir=/var/lib/etcd\n"
WITH_WAL = MOVED.replace(FLAG, f"{FLAG}    - --wal-dir=/var/lib/etcd/log\n")
VIP = """
apiVersion: v1
kind: Pod
metadata: {name: vip, namespace: kube-system}
spec:
  hostNetwork: true
  containers: [{name: vip, image: "ghcr.io/kube-vip/kube-vip:v1.0.0", env: [{name: address, value: api.example.org}]}]
  volumes:
    - {name: a, hostPath: {path: /etc/kubernetes/super-admin.conf}}
    - {name: b, hostPath: {path: /etc/kubernetes/pki/}}
    - {name: c, hostPath: {path: /var/lib/kubelet/vip}}
    - {name: d, hostPath: {path: /var/lib/kubelet}}
    - {name: e, hostPath: {path: /etc/kubernetes/manifests/../vip/keepalived.conf}}
"""
OWNERS = {
    "etc/kubernetes/manifests/vip.yaml": VIP,
    "etc/kubernetes/pki/vip/client.key": "secret",
    "etc/kubernetes/vip/keepalived.conf": "virtual_ipaddress {\n 192.0.2.10/24\n}\n# was 192.0.2.9",
    "var/lib/kubelet/vip/settings": "own",
}
OF_KUBEADM = {
    "etc/kubernetes/manifests/etcd.yaml.bak": ETCD,
    "etc/kubernetes/pki/apiserver.crt": "old",
    "etc/kubernetes/pki/rotation/record.json": "{}",
    "var/lib/kubelet/pods/1/volumes/token": "token",
}
SUPER_ADMIN = "etc/kubernetes/super-admin.conf"


def resetting(root, killed=False):
    """Removes what `kubeadm reset` does (cmd/kubeadm/app/cmd/phases/reset/cleanupnode.go)."""

    def runner(argv, stdin=None):
        if argv[:2] == ["kubeadm", "reset"]:
            empty(root / "etc/kubernetes/manifests")
            empty(root / "var/lib/kubelet")
            (root / SUPER_ADMIN).unlink(missing_ok=True)
            if killed:
                raise KeyboardInterrupt
        return Result(0, "", "")

    return runner


def files(directory):
    return {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*") if path.is_file()}


@pytest.fixture(name="root")
def control_plane_with_a_static_pod(tmp_path):
    control_plane(tmp_path)
    return lay_out(tmp_path, {**OWNERS, **OF_KUBEADM, SUPER_ADMIN: "kubeconfig"})


@pytest.mark.parametrize("killed", [False, True])
def test_the_owners_pod_and_files_outlast_a_reset(root, killed):
    (root / "etc/kubernetes/pki/vip/client.key").chmod(0o640)
    (root / "etc/kubernetes/pki/vip").chmod(0o750)
    (root / "etc/kubernetes/manifests/linked.yaml").symlink_to("../vip/keepalived.conf")
    if killed:
        with pytest.raises(KeyboardInterrupt):
            replaced_node.set_aside(root, resetting(root, killed=True), "", "first")
    replaced_node.set_aside(root, resetting(root), "", "now")
    assert (root / "etc/kubernetes/manifests/linked.yaml").readlink() == Path("../vip/keepalived.conf")
    left = {path: text for path, text in files(root).items() if "/replaced/" not in path and "linked" not in path}
    assert left == {**OWNERS, SUPER_ADMIN: "kubeconfig"}
    assert [(root / "etc/kubernetes/pki" / name).stat().st_mode & 0o777 for name in ("vip", "vip/client.key")] == [0o750, 0o640]
    assert classify(read_traces(root)) == "clean"


def test_the_owners_pod_may_release_its_address_before_the_reset(root, monkeypatch):
    done = []
    for pid, (name, uid, program) in enumerate([("vip-cp1", "aa", "keepalived"), ("vip-cp1", "aa", "pause"), ("etcd-cp1", "bb", "etcd")], 1):
        lay_out(root, {f"var/log/pods/kube-system_{name}_{uid}/log": "", f"proc/{pid}/cgroup": f"0::/kubepods/pod{uid}/1", f"proc/{pid}/comm": f"{program}\n"})

    def kill(pid, number):
        done.append((pid, number.name))
        shutil.rmtree(root / f"proc/{pid}")

    monkeypatch.setattr(owners_files.os, "kill", kill)
    reset(lambda argv, stdin=None: done.append(tuple(argv[:2])) or Result(0, "", ""), "", False, root)
    assert done[:3] == [("systemctl", "stop"), (1, "SIGTERM"), ("kubeadm", "reset")]


def test_init_writes_its_own_super_admin_kubeconfig(root):
    with owners_files.preserved(root, initialises=True):
        reset(resetting(root), "", False, root)
    assert (root / "etc/kubernetes/manifests/vip.yaml").exists() and not (root / SUPER_ADMIN).exists()


def test_a_removed_node_keeps_a_copy_without_the_clusters_keys(root):
    assert "vip.yaml" in Cleaning(True, None, root).keep_static_pods() and not (root / "var/lib/quorum.kubeadm").exists()
    notice = Cleaning(False, None, root).keep_static_pods()
    assert files(Path(notice.rpartition(" ")[2])) == OWNERS


def test_what_may_move_a_virtual_ip(root):
    lay_out(root, {"etc/kubernetes/manifests/other.yaml": VIP.replace("name: vip", "name: vipers").replace("kube-vip", "monitor")})
    assert read_movers(None, root) == [{"manifest": "/etc/kubernetes/manifests/vip.yaml", "addresses": ["api.example.org", "192.0.2.10"]}]


@pytest.mark.parametrize(
    ("manifest", "data", "wal"),
    [
        (ETCD, "/var/lib/etcd", "/var/lib/etcd/member/wal"),
        (MOVED, "/var/lib/etcd-restored", "/var/lib/etcd-restored/member/wal"),
        (WITH_WAL, "/var/lib/etcd-restored", "/var/lib/etcd-restored/log"),
        (ETCD.replace("/var/lib/etcd", "/data"), "/data", "/data/member/wal"),
        (MOVED.replace(FLAG, f"{FLAG}    - --data-dir\n    - /var/lib/etcd/new\n"), "/var/lib/etcd-restored/new", "/var/lib/etcd-restored/new/member/wal"),
    ],
)
def test_where_etcd_looks(manifest, data, wal):
    assert directories_in(manifest, Path("/")) == (Path(data), Path(wal))


@pytest.mark.parametrize("flag", ["--data-dir=/elsewhere", "--wal-dir=/elsewhere", "--config-file=/etc/etcd.yaml"])
def test_a_directory_on_no_volume_is_unknown(flag):
    assert directories_in(ETCD.replace(FLAG, f"{FLAG}    - {flag}\n"), Path("/")) is None


@pytest.fixture(name="moved")
def with_a_moved_etcd(root):
    data = {"member/snap/db": "in use", "log/0-1.wal": "old log", "notes": "the owner's"}
    return lay_out(root, {ETCD_MANIFEST: WITH_WAL, **{f"var/lib/etcd-restored/{name}": text for name, text in data.items()}})


def test_the_snapshot_takes_the_place_of_the_data_in_use(moved):
    directories = directories_in(WITH_WAL, moved)
    restored_node.stage_files(moved, {})
    lay_out(moved / "var/lib/quorum.kubeadm/restore/data", {"member/snap/db": "restored", "member/wal/0-0.wal": "new log"})
    kept = replaced_node.set_aside(moved, resetting(moved), "", "now", needed=directories)
    restored_node.begin(moved, directories=directories)
    assert files(directories.data) == {"member/snap/db": "restored", "log/0-0.wal": "new log", "notes": "the owner's"}
    assert files(kept / "etcd") == {"member/snap/db": "in use", "member/wal/0-1.wal": "old log"}
    assert files(kept / "etcd-unused") == {"member/snap/db": "data"} and files(moved / "var/lib/etcd") == {}


def test_data_where_the_new_member_will_look_are_moved_also_on_a_clean_machine(tmp_path):
    lay_out(tmp_path, {"data/member/snap/db": "stale"})
    kept = replaced_node.set_aside(tmp_path, None, "", "now", needed=Directories(tmp_path / "data", tmp_path / "data/member/wal"))
    assert files(kept) == {"etcd-in-the-way/member/snap/db": "stale"} and files(tmp_path / "data") == {}


def test_a_member_that_joins_again_does_not_find_its_old_data(moved):
    reset(resetting(moved), "", False, moved)
    assert files(moved / "var/lib/etcd-restored") == {"notes": "the owner's"}


def test_the_revision_is_that_of_the_data_in_use(moved):
    (moved / "var/lib/etcd-restored/member/snap/db").write_bytes(SNAPSHOT)
    assert restored_node.data_revision(moved) == 2


@pytest.mark.parametrize(("free", "is_staged", "fits"), [(129, True, True), (129, False, False), (229, False, True)])
def test_every_member_needs_room(root, monkeypatch, free, is_staged, fits):
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: SimpleNamespace(free=free << 20))
    if fits:
        replaced_node.require_room(root, usual_directories(root), 100 << 20, is_staged)
    else:
        with pytest.raises(Refused, match="has 129 MiB free, and 228 MiB are needed"):
            replaced_node.require_room(root, usual_directories(root), 100 << 20, is_staged)


@pytest.mark.parametrize(
    ("revision", "uid", "wrong"), [(1007, "ours", ""), (1006, "ours", "it is at revision 1006"), (2000, "theirs", "does not have the UID ours")]
)
def test_the_api_has_to_serve_the_restored_data(tmp_path, revision, uid, wrong):
    def kubectl(*_words):
        return json.dumps({"metadata": {"resourceVersion": str(revision)}, "items": [{"metadata": {"uid": uid}}]})

    assert restored_node.verify_served(kubectl, tmp_path) is None
    lay_out(tmp_path, {restored_node.RECORD.lstrip("/"): json.dumps({"revision": 7, "first_revision": 1007, "uid": "ours"})})
    if wrong:
        with pytest.raises(Refused, match=f"{wrong}.*Correct them with cluster_kubeadm_patches"):
            restored_node.verify_served(kubectl, tmp_path)
    else:
        assert restored_node.verify_served(kubectl, tmp_path) == revision


@pytest.mark.parametrize(("left", "ignored"), [("member/snap/db", True), ("notes", False)])
def test_the_preflight_ignores_only_what_the_restore_removes(tmp_path, left, ignored):
    lay_out(tmp_path, {f"data/{left}": ""})
    init = {"localAPIEndpoint": {"bindPort": 6443}, "nodeRegistration": {"ignorePreflightErrors": ["Swap"]}}
    host, told = Described({"etcd": {"local": {"dataDir": "/data"}}}, init, {}, {}, [], True), []

    def kubeadm(_argv, stdin):
        told.extend(json.loads(stdin.split("---\n")[1])["nodeRegistration"]["ignorePreflightErrors"])
        return Result(1, "", "[preflight] Some fatal errors occurred:\n\t[ERROR NumCPU]: the number of available CPUs 1 is less than the required 2\n")

    with pytest.raises(Refused, match=r"(?s)ERROR NumCPU.*cluster_ignore_preflight_errors"):
        rehearsal.preflight(host, "1.37.2", tmp_path, kubeadm, tmp_path, joins=True)
    assert {"Swap", "Port-6443"} < set(told) and ("DirAvailable--data" in told) is ignored


def test_only_the_present_revisions_of_a_snapshot_need_keys(root):
    whole = gzip.decompress((FIXTURES / "restore/encrypted.db.gz").read_bytes())
    (root / "etcd.db").write_bytes(whole)
    encrypted = {"secrets": [["aescbc", "old"], ["secretbox", "new"]]}
    assert snapshot_contents.read(root / "etcd.db") == ("da6419f3-6a48-4636-ae5b-6a87256cd61a", encrypted)
    assert restored_node.find(root, "/etcd.db")["encrypted"] == encrypted
    for content, wrong in ((whole[:20000], "is damaged: its keys cannot be read"), (SNAPSHOT, "has no namespace kube-system")):
        (root / "etcd.db").write_bytes(content)
        with pytest.raises(SnapshotError, match=wrong):
            snapshot_contents.read(root / "etcd.db")


def test_a_snapshot_of_a_cluster_that_was_restored_before_is_read(root):
    for name in ("encrypted.db", "restored.db"):
        (root / name).write_bytes(gzip.decompress((FIXTURES / f"restore/{name}.gz").read_bytes()))
    assert snapshot_contents.read(root / "restored.db") == snapshot_contents.read(root / "encrypted.db")


def test_the_owners_files_of_the_kubelet_outlast_a_reset(tmp_path):
    own = {f"var/lib/kubelet/{name}": name for name in ("config.json", "seccomp/profiles/audit.json", "providers.yaml", "bin/ecr")}
    flags = "--image-credential-provider-config=/var/lib/kubelet/providers.yaml --image-credential-provider-bin-dir /var/lib/kubelet/bin"
    lay_out(tmp_path, {**own, "var/lib/kubelet/kubeadm-flags.env": f'KUBELET_KUBEADM_ARGS="{flags}"', "var/lib/kubelet/cpu_manager_state": "{}"})
    with owners_files.preserved(tmp_path):
        reset(resetting(tmp_path), "", False, tmp_path)
    assert files(tmp_path) == own


def test_a_removed_node_keeps_a_copy_of_the_owners_files_of_the_kubelet(tmp_path):
    own = {"var/lib/kubelet/config.json": "logins", "var/lib/kubelet/seccomp/audit.json": "{}"}
    notice = Cleaning(False, None, lay_out(tmp_path, own)).keep_static_pods()
    assert "/var/lib/kubelet/config.json" in notice and files(Path(notice.rpartition(" ")[2])) == own


@pytest.fixture(name="killed")
def after_a_killed_restore(root):
    with pytest.raises(KeyboardInterrupt):
        replaced_node.set_aside(root, resetting(root, killed=True), "", "first")
    return root


def test_a_removed_node_gives_up_what_a_killed_run_has_held(killed):
    before = files(killed)
    assert "vip.yaml" in Cleaning(True, None, killed).keep_static_pods() and files(killed) == before
    notice = Cleaning(False, None, killed).keep_static_pods()
    assert files(Path(notice.rpartition(" ")[2])) == OWNERS and not (killed / owners_files.HELD).exists()
    with owners_files.preserved(killed, initialises=True):
        pass
    assert not owners_files.manifests(killed) and not (killed / SUPER_ADMIN).exists()


def test_a_held_pod_may_move_the_virtual_ip_again(killed):
    assert read_movers(None, killed) == [{"manifest": "/etc/kubernetes/manifests/vip.yaml", "addresses": ["api.example.org", "192.0.2.10"]}]


def test_the_advice_for_a_directory_on_no_volume_also_works_with_an_archive(tmp_path, monkeypatch):
    monkeypatch.setattr(rehearsal, "render", lambda *_arguments: {ETCD_MANIFEST: ETCD.replace(FLAG, "    - --data-dir=/elsewhere\n")})
    with pytest.raises(Refused, match="Correct that with cluster_kubeadm_patches"):
        rehearsal.etcd_directories(Described({}, {}, {}, {}, [], True), "1.37.2", tmp_path, tmp_path)
