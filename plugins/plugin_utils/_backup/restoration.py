# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A snapshot, and the cluster that is restored from it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_contents import Encrypted
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import SUFFIX
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import RETIRED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import KeyHistory
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import Membership
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

# The advice for a host whose CA is not the snapshot's. Without a record of the rotation, an earlier CA looks like another cluster's.
OTHER_SNAPSHOT = (
    "name a snapshot of that cluster in -e restore. If this archive is that cluster's, from before a rotation of its CAs, "
    f"copy the archive's ca.crt to /{RETIRED} there (docs/operations/restore.md#after-a-rotation)"
)


class Snapshot(TypedDict):
    """What a cluster is restored from."""

    path: str
    url: NotRequired[str]
    """Where an archive is from."""
    host: str
    """The control plane or dedicated etcd host that has the file; empty for an archive on the controller."""
    keys_host: NotRequired[str]
    """The control plane that has the cluster's keys, for a file on a dedicated etcd host."""
    sha256: NotRequired[str]
    """The hash that etcd has appended; a member's database has none."""
    etcd_ca_hash: NotRequired[str | None]
    history: NotRequired[KeyHistory]
    """The authorities in an archive."""
    chain: NotRequired[str | None]
    """The ca-chain.crt that is restored."""
    taken: str
    """ISO 8601, with the zone."""
    revision: int | None
    """etcd's, of the last change in it; None where that is not known."""
    reached: NotRequired[int]
    """In place of that, the revision that a member's database had when it was read."""
    ca_hash: str
    ca_certificate: str
    cluster: Cluster | None
    """What the cluster was; None where the file is etcd's data alone."""
    encryption: dict[str, str]
    """The file by which Secrets in it are encrypted, by its path on control planes; nothing where they are not, or it is not known."""
    encryption_keys: NotRequired[list[tuple[str, str]]]
    """The name and the mark of each key that a restore takes from an archive."""
    encrypted: NotRequired[Encrypted]
    """The keys that its objects name, for a file on a host."""


def commands_to_view(snapshot: Snapshot, file: str) -> str:
    """The two commands that print a file of an archive."""
    if snapshot["path"].endswith(SUFFIX):
        return f"`age --decrypt -i KEY -o plain.tar {snapshot['path'].rpartition('/')[2]}`, on a copy of the archive, and `tar -xOf plain.tar files{file}`"
    return f"`tar -xf {snapshot['path']} files{file}` and `ansible-vault view files{file}`"


@dataclass(frozen=True)
class Restoration:
    """A cluster that is to be restored, and what is there in its place."""

    snapshot: Snapshot | None
    problem: Problem | None
    """What is wrong with the snapshot, or why there is none."""
    replaced: Mapping[str, Membership]
    """The control planes and dedicated etcd hosts that belong to a cluster, or have something of one, by host."""
    serving: tuple[str, ...]
    """Those of them whose API server is ready, but one that a run has just begun to restore."""
    restored: Mapping[str, str | None]
    """Those of them that have what an unfinished restore has made of this snapshot while no API server answers, and why: the one that has most first."""
    bump: int
    """How many revisions after the snapshot etcd begins."""


class PlannedRestore(TypedDict):
    """The snapshot that the first control plane begins with: `path` on the controller, or on the control plane `host`.

    Without a path it serves already, and what a killed run has left of that work is to be done.
    """

    path: str
    host: str
    replaced: list[str]
    bump: int
