# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the objects in a snapshot of etcd: which cluster they belong to, and which keys have encrypted them."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Dict, List, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED, Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import ENCRYPTED, resource_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import fields

KUBE_SYSTEM = b"/namespaces/kube-system"
UID = re.compile(rb"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
# Of a large change, so many bytes have its key and the beginning of its value.
HEAD = 4096

Encrypted = Dict[str, List[List[str]]]
"""For each resource, the provider and the name of each key that has encrypted one of its objects."""


class Contents(NamedTuple):
    """What a restore has to know of a snapshot."""

    uid: str | None
    """Of the namespace kube-system; None if that is encrypted."""
    encrypted: Encrypted


def read(path: Path) -> Contents:
    """Read all of a snapshot or a member's database; raise SnapshotError if it is damaged, or no Kubernetes cluster is in it."""
    namespaces: dict[bytes, bytes] = {}
    providers: dict[bytes, tuple[bytes, ...]] = {}
    try:
        with path.open("rb") as file:
            # Every revision of every key, the oldest first, as a KeyValue (api/mvccpb/kv.proto). That of a deletion has no value.
            pages = Pages(file)
            for _revision, place, length in pages.bucket(b"key"):
                # `etcdutl snapshot restore --bump-revision` adds an empty revision, which no compaction removes.
                if not length:
                    continue
                pair = dict(fields(pages.read(place, length, length if length < 2 * HEAD else HEAD)))
                key, value = pair[1], pair.get(5, b"")
                if key.endswith(KUBE_SYSTEM):
                    namespaces[key] = value
                providers.pop(key, None)
                if value.startswith(ENCRYPTED):
                    providers[key] = tuple(value.split(b":", 5)[2:5:2])
    except MALFORMED:
        raise SnapshotError(f"{path} is damaged: its keys cannot be read; use another snapshot") from None
    if not namespaces:
        raise SnapshotError(f"{path} has no namespace kube-system, so it is not of a Kubernetes cluster")
    # Another object may have that name in a namespace called `namespaces`.
    own = min(namespaces, key=len)
    prefix = own[: 1 - len(KUBE_SYSTEM)]
    used = {(resource_at(key[len(prefix) :].decode(errors="replace")), provider) for key, provider in providers.items() if key.startswith(prefix)}
    encrypted: Encrypted = {}
    for resource, provider in sorted((resource, provider) for resource, provider in used if resource and len(provider) == 2):
        encrypted.setdefault(resource, []).append([part.decode(errors="replace") for part in provider])
    # Several API servers with prefixes of their own may share an etcd.
    uid = UID.search(namespaces[own]) if len(namespaces) == 1 and own not in providers else None
    return Contents(uid[0].decode() if uid else None, encrypted)
