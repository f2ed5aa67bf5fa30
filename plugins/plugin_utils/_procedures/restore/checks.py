# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a cluster from being restored from a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node import DATABASE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, shortened
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import rotations


def check_restoration(situation: Situation) -> Iterator[Problem]:
    """Before anything stops: whether there is a snapshot, of this cluster, and nothing lives that it would replace against somebody's will."""
    restoration = situation.request.restoration
    if restoration is None:
        return
    snapshot = restoration.snapshot
    if restoration.problem:
        yield restoration.problem
    if snapshot is None:
        return
    yield from rotations.expired(situation.request, snapshot)
    others = {host: node["ca_hash"] for host, node in restoration.replaced.items() if node["ca_hash"] not in (None, snapshot["ca_hash"])}
    for ca_hash in dict.fromkeys(others.values()):
        yield Problem(
            listed(host for host, of_host in others.items() if of_host == ca_hash),
            f"belongs to another cluster ({shortened(ca_hash)}) than the snapshot ({shortened(snapshot['ca_hash'])})",
            "take a snapshot of this one, or run `kubeadm reset` on its hosts if nobody needs it",
        )
    name = situation.inputs.name
    if restoration.restored and not others:
        (newest, why), *_others = restoration.restored.items()
        yield Problem(
            listed(restoration.restored),
            f"has what an earlier run has restored from this snapshot, and what was written since, but no API server tells of it{f' ({why})' if why else ''}",
            f"run again when one is ready; if none can be, restore what is there, by -e restore={newest}:/{DATABASE}",
        )
    elif restoration.serving and not others and situation.request.words.get("restore_over") != name:
        yield Problem(
            "this cluster",
            f"is running: the API server on {listed(restoration.serving)} is ready, and the snapshot would replace it",
            f"add -e restore_over={name} if you want that; to replace a lost control plane, run `ansible-playbook quorum.kubeadm.site`",
        )
    excluded = [host.host for host in situation.control_planes if not host.in_run and host.host in (*restoration.replaced, snapshot["host"])]
    if excluded:
        yield Problem(
            listed(excluded),
            "has the snapshot, or would go on as the old cluster, and this run excludes it",
            "add it to --limit; only a control plane that has nothing of the cluster can join later",
        )
    silent = [host.host for host in situation.control_planes if host.found is None]
    if 2 * len(silent) > len(situation.control_planes):
        yield Problem(
            listed(silent),
            "cannot be seen, and may go on as the old cluster, of which they are a majority",
            "bring them into this run, or delete them from the inventory when their machines are gone for good",
        )
