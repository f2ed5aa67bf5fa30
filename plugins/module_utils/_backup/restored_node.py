# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first control plane of a cluster that is restored: what it begins with, and what of the past is not true any more."""

from __future__ import annotations

import contextlib
import filecmp
import json
import os
import shutil
from pathlib import Path
from typing import Mapping, TypedDict
from urllib.parse import urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import API_SLICE
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot, snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import written_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import CORDONED_BY, MAINTENANCE_ANNOTATIONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pending_drains import PENDING, is_pending
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_label import EXCLUDED_FOR, INCLUSION
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import client, local_endpoints, patiently
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import (
    Directories,
    is_dedicated,
    read_ca_hash,
    read_directories,
    usual_directories,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import LEASE, MAINTENANCE, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import finalizers
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ETCD_DATA,
    ETCD_MANIFEST,
    PKI,
    SUPER_ADMIN_KUBECONFIG,
    UNFINISHED_MARK,
    read_authority,
)

# All that the control plane begins with is made ready here, before anything is stopped ...
STAGED = "/var/lib/quorum.kubeadm/restore"
STAGED_KEYS = f"{STAGED}/encryption-keys.json"
# ... and is here while it begins. With the mark of an unfinished `init` it says that a cluster which lives already is one that is just being restored.
BEGUN = "/var/lib/quorum.kubeadm/restoring"
# Each time what was there goes into a directory of its own, so that nothing that was kept is ever overwritten.
KEPT = "/var/lib/quorum.kubeadm/replaced"
# On every control plane, from the stop of the old cluster until the restore has ended.
RECORD = "/var/lib/quorum.kubeadm/unfinished-restore.json"
# What a member of etcd has, unless its manifest names another directory.
DATABASE = f"{ETCD_DATA}/member/snap/db"
SNAPSHOT, DATA, FILES = "etcd.db", "data", "files"
# The path of a snapshot that was on this node before, so that a run which goes on with a killed one knows it by its name.
ORIGIN = "origin"


class _Source(TypedDict, total=False):
    """Records of earlier releases lack these."""

    sha256: str
    """The hash that etcd has appended to the snapshot; empty without one."""
    named: str
    """The value of `-e restore`."""


class Record(_Source):
    """What identifies the data of a restore."""

    revision: int
    """Of the last change in the snapshot."""
    first_revision: int
    """With which etcd starts. It is later than that of any data that are replaced."""
    uid: str | None
    """Of the namespace kube-system."""


class _Contents(TypedDict, total=False):
    encrypted: snapshot_contents.Encrypted
    sha256: str
    """The hash that etcd has appended to a snapshot."""
    reached: int
    """The revision that a member's own data have now."""


class FoundSnapshot(_Contents):
    """A file on this node that a cluster may be restored from, and the cluster's CA that is here."""

    path: str
    problem: str | None
    """Why that cannot be."""
    taken: str | None
    """In UTC, ISO 8601."""
    revision: int | None
    """etcd's, of the last change in a snapshot; None of a member's own data, which go on changing."""
    ca_hash: str | None
    ca_certificate: str | None


class RestorableKeys(TypedDict):
    """The cluster whose keys a control plane can give to a restore from a file on a dedicated etcd host."""

    ca_hash: str
    ca_certificate: str
    etcd_ca_hash: str | None


def _lacking_keys(root: Path) -> list[str]:
    try:
        return shared_keys.missing(shared_keys.read(root))
    except UnicodeDecodeError:
        return ["an undamaged copy of the cluster's keys"]


def _has_keys(root: Path) -> bool:
    return not _lacking_keys(root) and not (root / UNFINISHED_MARK).exists()


def _place_of_keys(root: Path) -> Path | None:
    """Return the root directory of the cluster's keys: the node's own, or where a killed run has staged them."""
    return next(filter(_has_keys, (root, *(root / place.lstrip("/") / FILES for place in (STAGED, BEGUN)))), None)


def keys_to_restore(root: Path) -> RestorableKeys | None:
    """Tell of the keys that this node has; None if it lacks one."""
    place = _place_of_keys(root)
    try:
        authority = read_authority(place) if place else None
    except CertificateError:
        return None
    return RestorableKeys(ca_hash=authority[1], ca_certificate=authority[0], etcd_ca_hash=read_ca_hash(place)) if place and authority else None


def key_histories(root: Path) -> list[shared_keys.KeyHistory]:
    """Read the host's authorities, and then those that restores have set aside, newest first: after a killed one, nothing else may show a rotation."""
    kept = sorted((root / KEPT.lstrip("/")).glob("*/kubernetes/pki"), reverse=True)
    return [shared_keys.history(shared_keys.public_files(pki)) for pki in (root / PKI, *kept)]


def stage_own_keys(root: Path) -> None:
    """Stage those keys, without data."""
    place = _place_of_keys(root)
    if place is None:
        raise etcd_snapshot.SnapshotError("this control plane lacks the cluster's keys; an archive has them")
    stage_files(root, shared_keys.read(place))


def _staged_before(root: Path, path: str) -> Path | None:
    """Return where a killed run has staged this file, when it has, and has gone so far that the node does not have it with its keys any more."""
    is_untouched = (root / ETCD_MANIFEST).exists() if is_dedicated(root) else _has_keys(root)
    # A snapshot that is there is the one that is meant, even if it has replaced another. A member's database may be that of the killed restore.
    if (root / path.lstrip("/")).exists() and (is_untouched or not has_no_hash(path)):
        return None
    for place in (root / STAGED.lstrip("/"), root / BEGUN.lstrip("/")):
        origin = place / ORIGIN
        if origin.exists() and origin.read_text(encoding="utf-8") == path and (place / SNAPSHOT).exists():
            return place
    return None


def data_revision(root: Path) -> int | None:
    """Return the revision of the last change in the data of this node's member of etcd, which need not be at work; None where there is none."""
    try:
        return etcd_snapshot.revision(read_directories(root).database)
    except (OSError, etcd_snapshot.SnapshotError):
        return None


def read_record(root: Path) -> Record | None:
    """Return the record of a restore that has not ended."""
    try:
        found = step_records.load(root / RECORD.lstrip("/"))
        record = Record(revision=int(found["revision"]), first_revision=int(found["first_revision"]), uid=found["uid"])
        if "sha256" in found:
            record["sha256"], record["named"] = found["sha256"], found.get("named", "")
        return record
    except (ValueError, KeyError, TypeError):
        return None


def restore_facts(root: Path) -> dict[str, object]:
    """Return what the plan of a restore needs to know of a host."""
    return {
        "restorable": keys_to_restore(root),
        "key_histories": key_histories(root),
        "etcd_database": f"/{read_directories(root).database.relative_to(root)}",
    }


def verify_served(kubectl: Kubectl, root: Path) -> int | None:
    """Raise Refused unless an API server serves the restored data; return its revision, or None without a record."""
    record = read_record(root)
    if record is None:
        return None
    served = json.loads(kubectl("get", "--raw", "/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system"))
    revision, uids = int(served["metadata"]["resourceVersion"]), [one["metadata"]["uid"] for one in served["items"]]
    if revision < record["first_revision"]:
        wrong = f"it is at revision {revision}, and the restored data start at {record['first_revision']}"
    elif record["uid"] and uids != [record["uid"]]:
        wrong = f"its namespace kube-system does not have the UID {record['uid']}"
    else:
        return revision
    raise Refused(
        f"the API server does not serve the snapshot's data: {wrong}. Check etcd's --data-dir and its volume, and the API server's --etcd-servers and "
        "--etcd-prefix. Correct them with cluster_kubeadm_patches, since an archive brings its own ClusterConfiguration, and run again with "
        "-e restore_again=yes"
    )


def given_directories(given: Mapping[str, str] | None, root: Path) -> Directories:
    """Return the directories that a module's option names, or the usual ones."""
    return Directories(*(root / given[name].lstrip("/") for name in Directories._fields)) if given else usual_directories(root)


def has_no_hash(path: str) -> bool:
    """Tell whether a file is the database of a member, behind which etcd writes no hash."""
    return path.endswith("/member/snap/db")


def find(root: Path, path: str) -> FoundSnapshot:
    """Look at a file on this node, and at the keys that belong to it."""
    staged = _staged_before(root, path)
    file = staged / SNAPSHOT if staged else root / path.lstrip("/")
    keys = staged / FILES if staged else _place_of_keys(root) or root
    found = FoundSnapshot(path=path, problem=None, taken=None, revision=None, ca_hash=None, ca_certificate=None)
    try:
        found["taken"] = written_at(file)
        if not has_no_hash(path):
            found["sha256"] = etcd_snapshot.verify(file).sha256
            found["revision"] = etcd_snapshot.revision(file)
        elif not etcd_snapshot.is_database(file):
            found["problem"] = f"{path} is no database of etcd"
        # A running member changes its database meanwhile. The staged copy is read again, before anything stops.
        with contextlib.suppress(etcd_snapshot.SnapshotError):
            found["reached"] = etcd_snapshot.revision(file)
            found["encrypted"] = snapshot_contents.read(file).encrypted
        authority = read_authority(keys)
        if authority:
            found["ca_certificate"], found["ca_hash"] = authority
    except (OSError, CertificateError, etcd_snapshot.SnapshotError) as error:
        found["problem"] = str(error)
    # The control planes have the keys for a dedicated etcd's data.
    lacking = [] if is_dedicated(root) else _lacking_keys(keys)
    if lacking and not found["problem"]:
        found["problem"] = f"this node lacks {', '.join(lacking)}, without which etcd's data are of no use; an archive has them"
    return found


def require_room(root: Path, size: int) -> None:
    """Raise NoRoomError unless there is room for a snapshot of this size, and for the data that are made of it: there, and where etcd has them."""
    staged, data = root / STAGED.lstrip("/"), read_directories(root).data
    # Of an archive, a killed run has left what is brought anew. A member's own data may be the only ones.
    if not (staged / ORIGIN).exists():
        shutil.rmtree(staged, ignore_errors=True)
    staged.parent.mkdir(parents=True, exist_ok=True)
    etcd_snapshot.require_room(staged.parent, size, copies=2)
    # It may be a disk of its own; what is on it makes way.
    if data.is_dir() and not (data / "member").exists():
        etcd_snapshot.require_room(data, size, copies=0)


def stage_own(root: Path, path: str) -> None:
    """Stage a file of this node, and the cluster's keys that are here. The data of a member that runs are taken from that member."""
    staged, before = root / STAGED.lstrip("/"), _staged_before(root, path)
    if before:
        if before != staged:
            shutil.rmtree(staged, ignore_errors=True)
            os.rename(before, staged)
        return
    # What a killed run has staged may be the only keys here, so they stay on the disk throughout.
    keys = _place_of_keys(root) or root
    if keys == staged / FILES:
        step_records.clear(staged / ORIGIN)
        (staged / SNAPSHOT).unlink(missing_ok=True)
        shutil.rmtree(staged / DATA, ignore_errors=True)
        etcd_snapshot.require_room(staged, (root / path.lstrip("/")).stat().st_size, copies=2)
    else:
        shutil.rmtree(staged, ignore_errors=True)
        require_room(root, (root / path.lstrip("/")).stat().st_size)
        stage_files(root, shared_keys.read(keys))
    # Not for the database that an earlier restore has set aside.
    endpoints = local_endpoints(root) if os.path.realpath(root / path.lstrip("/")) == os.path.realpath(read_directories(root).database) else []
    try:
        if not endpoints:
            raise etcd_snapshot.SnapshotError("nobody to ask")
        patiently(lambda: etcd_snapshot.fetch(endpoints[0], staged / SNAPSHOT, client(root)))
    except etcd_snapshot.SnapshotError as error:
        shutil.copyfile(root / path.lstrip("/"), staged / SNAPSHOT)
        (staged / SNAPSHOT).chmod(0o600)
        # What is the same at a second look was so at the moment between both, and a database of etcd is whole at each moment.
        if not filecmp.cmp(root / path.lstrip("/"), staged / SNAPSHOT, shallow=False):
            raise etcd_snapshot.SnapshotError(f"{path} was written to while it was copied, and its etcd gives no snapshot ({error}): run again") from None
        # The run after a killed one takes the snapshot's age from this copy.
        taken = (root / path.lstrip("/")).stat().st_mtime
        os.utime(staged / SNAPSHOT, (taken, taken))
    step_records.mark(staged / ORIGIN, path)


def stage_files(root: Path, files: Mapping[str, str]) -> None:
    """Keep the cluster's keys until the control plane is made. Those of encryption at rest are not kubeadm's: the module encryption_keys takes them."""
    staged = root / STAGED.lstrip("/")
    staged.mkdir(mode=0o700, parents=True, exist_ok=True)
    step_records.clear(staged / ORIGIN)
    if secrets := encryption_keys.among(files):
        atomic.write(root / STAGED_KEYS[1:], encryption_keys.keyring(secrets))
    # A killed run may have staged another archive.
    for path in shared_keys.RESTORED:
        if f"/{path}" not in files:
            (staged / FILES / path).unlink(missing_ok=True)
    shared_keys.write({path: text for path, text in files.items() if path.lstrip("/") in shared_keys.RESTORED}, staged / FILES)


def _move_data(place: Path, directories: Directories) -> None:
    directories.data.mkdir(mode=0o700, parents=True, exist_ok=True)
    shutil.move(str(place / DATA / "member"), str(directories.data / "member"))
    usual = directories.data / "member/wal"
    if directories.wal != usual:
        directories.wal.mkdir(mode=0o700, parents=True, exist_ok=True)
        for file in usual.glob("*.wal"):
            shutil.move(str(file), str(directories.wal / file.name))


def begin_member(root: Path, directories: Directories | None = None) -> None:
    """Bring the staged data to where a dedicated host's etcd looks for them."""
    _move_data(root / STAGED.lstrip("/"), directories or usual_directories(root))
    shutil.rmtree(root / STAGED.lstrip("/"))


def begin(root: Path, with_data: bool = True, directories: Directories | None = None) -> None:
    """Bring keys and data to where kubeadm and etcd look for them."""
    staged, begun = root / STAGED.lstrip("/"), root / BEGUN.lstrip("/")
    shutil.rmtree(begun, ignore_errors=True)
    os.rename(staged, begun)
    staged_files = (path for path in (begun / FILES).rglob("*") if path.is_file())
    shared_keys.write({str(path.relative_to(begun / FILES)): path.read_text(encoding="utf-8") for path in staged_files}, root)
    # One that was kept for a static pod may be of another CA. kubeadm writes a new one.
    (root / SUPER_ADMIN_KUBECONFIG).unlink(missing_ok=True)
    if with_data:
        _move_data(begun, directories or usual_directories(root))


def end(root: Path) -> None:
    """Forget what the control plane began with, and what another run has staged that was killed before it used it: it runs."""
    shutil.rmtree(root / BEGUN.lstrip("/"))
    shutil.rmtree(root / STAGED.lstrip("/"), ignore_errors=True)


def forget_the_past(kubectl: Kubectl, own_name: str) -> None:
    """Delete what is no longer true: the other control planes, with their static pods and Leases, and the Lease and the marks of a procedure.

    kubeadm refuses to let a control plane join by the name of one that reads Ready, and looks for etcd's members in the static pods.
    """
    found = kubectl.objects("get", "nodes")
    nodes = [parse_node(node) for node in found]
    gone = [node["name"] for node in nodes if node["control_plane"] and node["name"] != own_name]
    finalizers.set_aside(kubectl, [node for node in found if node["metadata"]["name"] in gone])
    for name in gone:
        finalizers.delete_node(kubectl, name, grace=0)
    # The new controllers would wait until the Leases of the old ones have expired.
    kubectl("--namespace=kube-system", "delete", "lease", LEASE, "kube-controller-manager", "kube-scheduler", "--ignore-not-found", "--wait=false")
    # That of cluster_pods_use_endpoint may lead to another cluster by now. With the input, it is written again.
    kubectl("--namespace=default", "delete", "endpointslice", API_SLICE, "--ignore-not-found")
    # One request, and so one error instead of one for each pod. This node's kubelet replaces its own; if it misses their deletion, it takes a minute or more.
    others = urlencode({"labelSelector": "tier=control-plane", "fieldSelector": f"spec.nodeName!={own_name}", "gracePeriodSeconds": 0})
    kubectl("delete", "--raw", f"/api/v1/namespaces/kube-system/pods?{others}")
    for name in [node["metadata"]["name"] for node in found if is_pending(node) and node["metadata"]["name"] not in gone]:
        kubectl.within()("taint", "node", name, f"{PENDING}-")
    for node in nodes:
        if node["name"] not in gone and EXCLUDED_FOR in node["annotations"]:
            kubectl("patch", "node", node["name"], "--type=merge", "--patch", json.dumps(INCLUSION))
        if node["name"] not in gone and MAINTENANCE in node["annotations"]:
            # As the procedure would have done that was at work on it then.
            cordoned = {"spec": {"unschedulable": None}} if CORDONED_BY in node["annotations"] else {}
            patch = {"metadata": {"annotations": dict.fromkeys(MAINTENANCE_ANNOTATIONS)}, **cordoned}
            kubectl("patch", "node", node["name"], "--type=merge", "--patch", json.dumps(patch))
