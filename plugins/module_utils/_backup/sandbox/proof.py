# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove a snapshot: restore it in a sandbox, and read every object."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import Proof
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox import keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.programs import Manifests
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.reading import Unreadable, read_all
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.sandbox import NoStart, Sandbox, sandbox
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Index
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import EtcdError
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import EtcdutlError

# What speaks against a snapshot, unless it is Unavailable.
FAULTS = (Refused, SnapshotError, EtcdutlError, EtcdError)


class Read(NamedTuple):
    """What a sandbox has served."""

    objects: int
    kinds: int
    unread: dict[str, str]
    keys: int
    """As etcdutl counts them."""


def _count(objects: Iterable[object]) -> int:
    return sum(1 for _object in objects)


def read(box: Sandbox, snapshot: Path, encryption: str = "") -> Read:
    """Raise one of FAULTS. A snapshot in the sandbox's own directory is deleted, to free its memory."""
    try:
        with snapshot.open("rb") as file:
            sizes = Index(file).sizes
    except MALFORMED:
        raise Unreadable("its pages are damaged") from None
    status = box.restore(snapshot)
    if snapshot.parent == box.directory:
        snapshot.unlink()
    with box.serving(encryption) as transport:
        kinds, unread = read_all(Api(transport), sizes, _count, metadata_only=True)
    if not any(kind.resource.name == "namespaces" and kind.result for kind in kinds):
        raise Unreadable("the API server finds no namespace in it")
    return Read(sum(kind.result for kind in kinds), len(kinds), unread, status.keys)


def require_start() -> None:
    """After a sandbox has not started, tell whether that was the node's fault: raise Unavailable if it starts none with its own flags and no data."""
    try:
        with sandbox(Manifests.current()) as box, box.serving():
            pass
    except NoStart as error:
        raise Unavailable(f"even without data and with the node's current flags, {error}") from None


def prove(snapshot: Path) -> Proof:
    """Use the programs, flags and keys of this control plane."""
    manifests = Manifests.current()
    try:
        try:
            with sandbox(manifests, snapshot.stat().st_size) as box:
                needed = [one for some in snapshot_contents.read(snapshot).encrypted.values() for one in some]
                found = read(box, snapshot, keys.reading(needed, keys.on_node(manifests.api_server)))
        except NoStart:
            require_start()
            raise
    except (Unavailable, OSError) as error:
        return Proof(outcome="skipped", detail=str(error), keys=0)
    except FAULTS as error:
        return Proof(outcome="failed", detail=str(error), keys=0)
    unread = "".join(f"; not read: {resource}, which {why}" for resource, why in found.unread.items())
    return Proof(outcome="proven", detail=f"{found.objects} objects of {found.kinds} kinds were read{unread}", keys=found.keys)
