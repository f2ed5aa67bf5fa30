# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the snapshot that a repeated run names is the one that an earlier run has restored."""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import Record, has_no_hash
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request


def _named(request: Request) -> str:
    return str(request.words.get("restore") or "")


def records(hosts: Mapping[str, Node]) -> list[Record]:
    """The records of the last restore that has not ended. A host that was away may still have that of an earlier one."""
    found = [record for node in hosts.values() if (record := node.get("unfinished_restore"))]
    return [record for record in found if record["first_revision"] == max(one["first_revision"] for one in found)]


def is_of(record: Record, snapshot: Snapshot) -> bool:
    """By etcd's hash, so that a copy under another name is the same snapshot. Records of earlier releases have only the revision."""
    if record.get("sha256") and snapshot.get("sha256"):
        return record["sha256"] == snapshot["sha256"]
    return record["revision"] == snapshot["revision"]


def _stands_for_others(named: str, snapshot: Snapshot) -> bool:
    """`newest` and a directory lead to another archive once the restored cluster has uploaded one, and a member's database has changed."""
    return has_no_hash(named) or named.rpartition("/")[2] != snapshot["path"].rpartition("/")[2]


def other_snapshot(request: Request, snapshot: Snapshot | None, problem: Problem | None) -> Problem | None:
    """Why the run may not finish the earlier one. The same command may, even if its file cannot be read any more."""
    named, found = _named(request), records(request.found)
    is_repeated = any(record.get("named") == named for record in found) and (snapshot is None or _stands_for_others(named, snapshot))
    if not named or is_repeated or (snapshot and any(is_of(record, snapshot) for record in found)):
        return None
    earlier = next((record["named"] for record in found if record.get("named") not in (None, "", named)), "a snapshot")
    this = f"{named} cannot be compared with it ({problem.wrong})" if problem and not snapshot else f"{named} is not known to be the same"
    return Problem(
        "-e restore",
        f"an unfinished run has already restored {earlier}, and {this}",
        "to finish that restore, leave out -e restore. To restore this snapshot instead, and discard everything written since, add "
        f"-e restore_again=yes -e restore_over={read_inputs(request.variables).cluster.name}",
    )
