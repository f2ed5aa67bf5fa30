# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writers of files, on hosts and on the controller: links, failures, modes and owners."""

from __future__ import annotations

import errno
import gzip
import hashlib
import os
from pathlib import Path
from unittest.mock import patch

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import describe
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads import destination
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, file_parts, step_records, text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle import bundle_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import certificate_renewal, issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal import status
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups, host_pods, hosts_change, hosts_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_run, owners_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files, node_state, old_manifests
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import lock
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import snapshot_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output import result
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import archive

SOURCE = node_state.ADMIN_KUBECONFIG
TEXT = "#!/bin/sh\nprintf v4.0.0\n"
DIGEST = hashlib.sha256(TEXT.encode()).hexdigest()
SNAPSHOT = b"".join(etcd_snapshot.blobs(gzip.decompress((Path(__file__).parents[2] / "fixtures/upgrade/snapshot.json.gz").read_bytes()).splitlines()))


@pytest.fixture(name="root")
def host(tmp_path, monkeypatch):
    (tmp_path / node_state.PKI).mkdir(parents=True)
    (tmp_path / SOURCE).write_text(TEXT)
    (tmp_path / "other").write_text("untouched")
    monkeypatch.setattr(backups, "DIRECTORY", tmp_path)
    monkeypatch.setattr(atomic, "unique", lambda: atomic.HIDDEN)
    return tmp_path


def write_archive(_root, path):
    taken = {"taken": "2026-11-28T17:00:00Z", "revision": 2, "keys": 1, "size": len(SNAPSHOT), "sha256": SNAPSHOT[-32:].hex()}
    description = describe(taken, {"name": "a", "version": "1.37.2", "etcd_members": []}, "cp1", "sha256:aa", len(SNAPSHOT), False)
    snapshot_archive.write(path, description, {"files": {}, "cluster": {}, "key": ""}, [gzip.compress(SNAPSHOT)], None)


def extract(root, path):
    write_archive(root, root / "a.tar")
    snapshot_archive.Archive(root / "a.tar", bytes).extract(path)


def fetch(_root, path):
    with patch.object(etcd_snapshot, "_parts", return_value=[SNAPSHOT]):
        etcd_snapshot.fetch("", path, None)


def store_kubelet_client(root, _path):
    with patch.object(certificate_renewal, "time_stamp", return_value="now"):
        certificate_renewal.store_kubelet_client(TEXT, root)


def fail_to_join(root, _path):
    with pytest.raises(KeyboardInterrupt), kubeadm_run.unfinished("join", root):
        raise KeyboardInterrupt


# For each writer, the path that it writes, and a call.
WRITERS = {
    "text file": ("x", lambda root, path: text_files.write(text_files.TextFile(str(path), TEXT, 0o644))),
    "user's kubeconfig": ("home/a/.kube/config", lambda root, path: kubeadm_run.install_kubeconfig(path, root)),
    "kubeadm's mark": (node_state.UNFINISHED_MARK, fail_to_join),
    "mark": ("x", lambda root, path: step_records.mark(path)),
    "record": ("x", lambda root, path: step_records.store(path, {})),
    "renewal status": (status.STATUS, lambda root, path: status.note(root)),
    "manifest": ("etcd.yaml", lambda root, path: old_manifests.write_manifest(root, "etcd", TEXT)),
    "backup": (f"backups/{{root}}/{SOURCE}.{DIGEST[:8]}", lambda root, path: backups.keep_copy(root / SOURCE)),
    "backup of a text": (f"backups/x.{DIGEST[:8]}", lambda root, path: backups.keep_text("x", TEXT)),
    "backup of a directory": (f"kept/{SOURCE}", lambda root, path: backups.copy_tree(root / "etc", root / "kept/etc")),
    "owner's file": (f"held/{SOURCE}", lambda root, path: owners_files.copy([root / SOURCE], root, root / "held")),
    "kubelet's certificate": ("var/lib/kubelet/pki/kubelet-client-now.pem", store_kubelet_client),
    "program": ("x", lambda root, path: bundle_files.install(str(root / SOURCE), bundle_files.Wanted("x", str(path), DIGEST), 0o755)),
    "helm": ("x", lambda root, path: program.provide(program.Source(sha256=DIGEST, staged=str(root / SOURCE)), {}, path)),
    "snapshot": ("x", fetch),
    "upload": ("a-1.tar", lambda root, path: destination.Directory(root).put(root / SOURCE, path.name)),
    "controller's kubeconfig": ("x", lambda root, path: kubeconfig.write(path, TEXT)),
    "archive": ("x", write_archive),
    "support archive": ("x", lambda root, path: archive.write(path, "", [])),
    "bundle's list": (bundle_layout.CONTENTS, lambda root, path: bundle_layout.finish(str(root), "1.37.2", "amd64", [])),
}
# These follow the owner's link at the path itself on purpose, or do not write if anything is there.
KEEPING_LINKS = {
    "hosts": (
        "etc/hosts",
        lambda root, path: hosts_change.set_entries("endpoint", [hosts_file.Entry(name="api.test", address="192.0.2.1")], [], str(path), str(root), False),
    ),
    "certificate": ("x.crt", lambda root, path: issuing.install({path: TEXT})),
    "result": ("x", lambda root, path: result.write(str(path), {})),
    "extracted snapshot": ("x", extract),
    "before a trial": (f"{kept_files.BEFORE}/{SOURCE}", lambda root, path: kept_files.keep([SOURCE], root)),
}
IN_PLACE = {
    "part": ("x", lambda root, path: file_parts.write_part(path, 0, gzip.compress(b"new"))),
    "pod's hosts": ("x", lambda root, path: host_pods.renew(host_pods.Copy("pod", path, TEXT))),
    "lock of a repair": (lock.LOCK, lambda root, path: lock.set_file(root, True, "run", ["untouched"])),
}


@pytest.mark.parametrize("name", [*WRITERS, *KEEPING_LINKS, *IN_PLACE])
def test_a_planted_link_redirects_no_writer(root, name):
    place, write = {**WRITERS, **KEEPING_LINKS, **IN_PLACE}[name]
    path, other = root / str(place).format(root=root), root / "other"
    path.parent.mkdir(parents=True, exist_ok=True)
    links = {pattern.format(part) for pattern in (atomic.HIDDEN, atomic.PARTIAL, atomic.NEW, ".{}", "{}.partial") for part in (path.name, path.stem)}
    for link in links if name in KEEPING_LINKS else {*links, path.name}:
        path.with_name(link).symlink_to(other)
    before = other.stat()
    if name in IN_PLACE:
        with pytest.raises(OSError, match=os.strerror(errno.ELOOP)):
            write(root, path)
    else:
        write(root, path)
        assert path.is_file() and not path.is_symlink()
    assert (other.read_bytes(), other.stat().st_mode) == (b"untouched", before.st_mode)


@pytest.mark.needs("root")
@pytest.mark.parametrize(("of_link", "of_directory", "is_followed"), [(1234, 0, False), (1234, 4321, False), (1234, 1234, True), (0, 1234, True)])
def test_a_users_link_leads_only_to_that_users_directory(root, of_link, of_directory, is_followed):
    (root / "real").mkdir()
    (root / ".kube").symlink_to("real")
    os.lchown(root / ".kube", of_link, 0)
    os.chown(root / "real", of_directory, 0)
    if is_followed:
        kubeadm_run.install_kubeconfig(root / ".kube/config", root)
    else:
        with pytest.raises(PermissionError, match="remove the link"):
            kubeadm_run.install_kubeconfig(root / ".kube/config", root)
    assert os.listdir(root / "real") == (["config"] if is_followed else [])


def test_a_failed_sync_leaves_only_the_old_file(root, monkeypatch):
    def full(descriptor):
        assert (os.fstat(descriptor).st_size, os.fstat(descriptor).st_mode & 0o777) == (3, 0o600)
        raise OSError(errno.ENOSPC, "full")

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(OSError, match="full"):
        atomic.write(root / "other", "new")
    assert sorted(os.listdir(root)) == ["etc", "other"] and (root / "other").read_text() == "untouched"


@pytest.mark.needs("root")
def test_copies_keep_owner_and_mode(root):
    source = root / SOURCE
    os.chown(source, 12, 34)
    source.chmod(0o640)
    os.utime(source, (5, 5))
    backups.copy(source, root / "copy")
    put_back = backups.in_memory([source, root / "missing"])
    atomic.write(source, "new")
    put_back()
    for path in (source, root / "copy"):
        assert (path.read_text(), path.stat().st_uid, path.stat().st_gid, path.stat().st_mode & 0o777) == (TEXT, 12, 34, 0o640)
    assert (root / "copy").stat().st_mtime == 5


def test_half_a_backup_is_not_put_back(root):
    kept_files.keep([SOURCE], root)
    (root / kept_files.BEFORE / atomic.HIDDEN.format("other")).write_text("unto")
    assert not kept_files.put_back(root)


def test_half_a_mark_is_no_certificate(root):
    mark = root / node_state.UNFINISHED_MARK
    mark.with_name(atomic.HIDDEN.format(mark.name)).touch()
    assert not node_state.read_traces(root).certificates


@pytest.mark.parametrize("text", ['{"a":', "[1]"])
def test_a_damaged_record(root, text):
    assert step_records.load(root / "x", strict=True) is None
    (root / "x").write_text(text)
    assert step_records.load(root / "x") is None
    with pytest.raises(ValueError, match="x is damaged"):
        step_records.load(root / "x", strict=True)
