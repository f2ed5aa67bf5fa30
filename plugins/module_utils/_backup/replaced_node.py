# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop a control plane whose cluster is restored from a snapshot, and keep what it had: it may be the only copy."""

from __future__ import annotations

import contextlib
import shutil
from pathlib import Path
from time import gmtime, strftime
from typing import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import WAL
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import Directories, is_dedicated, read_directories, usual_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import nearest
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import clear_member, empty, member_files, reset, unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.owners_files import preserved
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning import Cleaning
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, KUBERNETES, PKI, classify, read_traces

KEPT = restored_node.KEPT


def has_anything(root: Path) -> bool:
    """Tell whether the machine has something of a cluster, or data of etcd."""
    return classify(read_traces(root)) != "clean" or (root / ETCD_DATA / "member").exists() or (is_dedicated(root) and read_traces(root).etcd)


def _keep_files(root: Path, time: str) -> Path:
    kept = root / KEPT.lstrip("/") / time
    kept.mkdir(mode=0o700, parents=True, exist_ok=True)
    if (root / KUBERNETES).is_dir():
        backups.copy_tree(root / KUBERNETES, kept / "kubernetes")
    return kept


def keep_unfinished(root: Path, warn: Callable[[str], None]) -> Path | None:
    """Before an unfinished `init` is reset, copy its keys, and return where etcd's data go: an API server that is down cannot show that they are unused."""
    if not any((data / "member").exists() for data in (root / ETCD_DATA, read_directories(root).data)):
        return None
    kept = _keep_files(root, strftime("%Y%m%dT%H%M%SZ", gmtime()))
    warn(f"etcd's data and the keys of the unfinished control plane are kept in {kept}; delete that directory if you do not need them")
    return kept / "etcd"


def set_aside(root: Path, runner: Runner, cri_socket: str, time: str, pod_subnets: Sequence[str] = (), needed: Directories | None = None) -> Path | None:
    """Stop everything that kubeadm has brought to a control plane, and move it away; return where it is kept now, or None where there was nothing.

    time: names the directory. A run that is killed here is followed by one that finds less, and keeps that beside.
    needed: where the new member will have its data. It would start with any that are left there.
    """
    kept = _keep_files(root, time) if has_anything(root) else None
    with preserved(root):
        if kept:
            # Until its pod network is gone, too, it is no clean machine to the next run.
            with unfinished("join", root):
                reset(runner, cri_socket, keep_authority=True, root=root, keep_data=kept / "etcd")
                Cleaning(False, runner, root).pod_network(pod_subnets)
            empty(root / PKI)
    if needed and member_files(needed):
        kept = kept or _keep_files(root, time)
        clear_member(needed, kept / "etcd-in-the-way")
    return kept


def _size(path: Path) -> int:
    total = 0
    for file in (path, *path.rglob("*")):
        # The member may be running.
        with contextlib.suppress(FileNotFoundError):
            total += file.stat().st_size
    return total


def require_room(root: Path, needed: Directories, size: int, is_staged: bool) -> None:
    """Raise Refused unless the old data can be kept, and a database of this size fits. A move within a file system needs no room, and frees none."""
    kept, data = nearest(root / KEPT.lstrip("/")), nearest(needed.data)
    disks = {path.stat().st_dev: path for path in (data, kept)}
    wanted = dict.fromkeys(disks, 0)
    wanted[data.stat().st_dev] += WAL + (0 if is_staged and len(disks) == 1 else size)
    for old in {path for directories in (read_directories(root), usual_directories(root), needed) for path in member_files(directories) if path.exists()}:
        if old.stat().st_dev != kept.stat().st_dev:
            wanted[kept.stat().st_dev] += _size(old)
            wanted[data.stat().st_dev] -= _size(old) if old.stat().st_dev == data.stat().st_dev else 0
    for disk, path in disks.items():
        if (free := shutil.disk_usage(path).free) < wanted[disk]:
            raise Refused(f"{path} has {free >> 20} MiB free, and {wanted[disk] >> 20} MiB are needed for etcd's old and new data: make room there")
