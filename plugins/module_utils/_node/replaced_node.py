# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop a control plane whose cluster is restored from a snapshot, and keep what it had: it may be the only copy."""

from __future__ import annotations

import shutil
from pathlib import Path
from time import gmtime, strftime
from typing import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import empty, reset, unfinished
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_cleaning import Cleaning
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import ETCD_DATA, KUBERNETES, PKI, classify, read_traces
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.etcd_facts import is_dedicated

KEPT = restored_node.KEPT


def has_anything(root: Path) -> bool:
    """Tell whether the machine has something of a cluster, or data of etcd."""
    return classify(read_traces(root)) != "clean" or (root / ETCD_DATA / "member").exists() or (is_dedicated(root) and read_traces(root).etcd)


def _keep_files(root: Path, time: str) -> Path:
    kept = root / KEPT.lstrip("/") / time
    kept.mkdir(mode=0o700, parents=True, exist_ok=True)
    if (root / KUBERNETES).is_dir():
        shutil.copytree(root / KUBERNETES, kept / "kubernetes", symlinks=True, dirs_exist_ok=True)
    return kept


def keep_unfinished(root: Path, warn: Callable[[str], None]) -> Path | None:
    """Before an unfinished `init` is reset, copy its keys, and return where etcd's data go: an API server that is down cannot show that they are unused."""
    if not (root / ETCD_DATA / "member").exists():
        return None
    kept = _keep_files(root, strftime("%Y%m%dT%H%M%SZ", gmtime()))
    warn(f"etcd's data and the keys of the unfinished control plane are kept in {kept}; delete that directory if you do not need them")
    return kept / "etcd"


def set_aside(root: Path, runner: Runner, cri_socket: str, time: str, pod_subnets: Sequence[str] = ()) -> Path | None:
    """Stop everything that kubeadm has brought to a control plane, and move it away; return where it is kept now, or None where there was nothing.

    time: names the directory. A run that is killed here is followed by one that finds less, and keeps that beside.
    """
    if not has_anything(root):
        return None
    kept = _keep_files(root, time)
    # Until its pod network is gone, too, it is no clean machine to the next run.
    with unfinished("join", root):
        reset(runner, cri_socket, keep_authority=True, root=root, keep_data=kept / "etcd")
        Cleaning(False, runner, root).pod_network(pod_subnets)
    empty(root / PKI)
    return kept
