# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects a snapshot has, and their stored values, without etcd."""

from __future__ import annotations

from typing import BinaryIO, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_contents import KUBE_SYSTEM
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import INTERNAL, RESOURCES, resource_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import fields

# Bytes that have the key of any object: a group, a resource and a name may have 253 each.
HEAD = 1024
# The revision of a deletion has a mark after its 17 bytes (server/storage/mvcc/revision.go).
TOMBSTONE = 18
_KNOWN = frozenset(RESOURCES.values())


class Name(NamedTuple):
    """What identifies an object."""

    resource: str
    namespace: str
    name: str


def name_at(path: str) -> Name:
    """Parse a key of etcd without its prefix. A built-in resource that is not known here lacks its group."""
    parts = path.split("/")
    rest = parts[2:] if "." in parts[0] or parts[0] == "services" else parts[1:]
    return Name(resource_at(path) or parts[0], rest[0] if len(rest) > 1 else "", rest[-1] if rest else "")


def is_stored_as(stored: str, resource: str) -> bool:
    return stored == resource or (stored not in _KNOWN and stored == resource.partition(".")[0])


class Index:
    """The last revision of each object. Raises one of MALFORMED."""

    def __init__(self, file: BinaryIO) -> None:
        self.pages = Pages(file)
        latest: dict[str, tuple[int, int]] = {}
        for revision, place, length in self.pages.bucket(b"key"):
            key = next(fields(self.pages.read(place, length, HEAD)), (1, b""))[1].decode(errors="replace")
            if len(revision) == TOMBSTONE:
                latest.pop(key, None)
            else:
                latest[key] = place, length
        prefix = min((key for key in latest if key.endswith(KUBE_SYSTEM.decode())), key=len)[: 1 - len(KUBE_SYSTEM)]
        named = ((name_at(key[len(prefix) :]), key[len(prefix) :], place) for key, place in latest.items() if key.startswith(prefix))
        self._entries = {name: (path, *place) for name, path, place in named if name.resource not in INTERNAL}
        self.sizes = {name: length for name, (_path, _place, length) in self._entries.items()}

    def stored(self, name: Name) -> tuple[str, bytes]:
        """Return the key without its prefix, and the value, which may be encrypted."""
        path, place, length = self._entries[name]
        return path, dict(fields(self.pages.read(place, length, length))).get(5, b"")
