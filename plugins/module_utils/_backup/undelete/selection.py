# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take out of a snapshot what an undelete needs: the wanted objects, what they contain, and the definitions and volumes that these use.

The values stay as etcd has stored them. So a sandbox gets a few keys, however large the snapshot is and wherever it is.
"""

from __future__ import annotations

import base64
import contextlib
import json
import mmap
import zlib
from collections.abc import Iterator, Sequence
from typing import Any, BinaryIO, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED, Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_contents import UID
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Index, Name, is_stored_as
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import ENCRYPTED
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import DEFINITIONS

# Annotates a Namespace or a definition until all that it contains is back. A snapshot that is taken meanwhile has only a part.
UNFINISHED = "quorum.kubeadm/undeleting"
LIMIT = 256 << 20
PROTOBUF = b"k8s\0"
# Fields of runtime.Unknown and of ObjectMeta.
RAW, DELETION_TIMESTAMP = 2, 9
SYSTEM = Name("namespaces", "", "kube-system")


class Selection(TypedDict):
    cluster: str
    """The UID of the namespace kube-system; empty if that is encrypted."""
    values: str
    """As `pack` writes them."""


class Lacking(Refused):
    """A snapshot does not have a wanted object, or only the remains of it."""


def pack(value: Any) -> str:
    """Ansible inspects each item of a result, which takes far longer than one text."""
    return base64.b64encode(zlib.compress(json.dumps(value).encode(), 1)).decode()


def unpack(text: str) -> Any:
    return json.loads(zlib.decompress(base64.b64decode(text)))


def described(name: Name) -> str:
    if name.resource == "namespaces":
        return f"the namespace {name.name}"
    return f"{name.resource}/{name.name}{f' in the namespace {name.namespace}' if name.namespace else ''}"


def contains(wanted: Name, name: Name) -> bool:
    """Tell whether an object is wanted, or was deleted with one that is."""
    if (wanted.resource, wanted.name) in (("namespaces", name.namespace), (DEFINITIONS, name.resource)):
        return True
    return wanted[1:] == name[1:] and is_stored_as(name.resource, wanted.resource)


def _is_being_deleted(value: bytes) -> bool:
    """Not known of an encrypted value."""
    with contextlib.suppress(*MALFORMED):
        if value.startswith(PROTOBUF):
            _number, metadata = next(fields(dict(fields(value[len(PROTOBUF) :]))[RAW]))
            return DELETION_TIMESTAMP in dict(fields(metadata))
        return "deletionTimestamp" in json.loads(value)["metadata"]
    return False


def _require(index: Index, wanted: Name, is_strict: bool) -> None:
    name = next((one for one in index.sizes if one[1:] == wanted[1:] and is_stored_as(one.resource, wanted.resource)), None)
    if name is None:
        raise Lacking(f"does not have {described(wanted)}")
    value = index.stored(name)[1]
    if _is_being_deleted(value):
        raise Lacking(f"was taken while {described(wanted)} was being deleted")
    # With the tag of the next field: managedFields mention the name for longer.
    if is_strict and any(UNFINISHED.encode() + after in value for after in (b"\x12", b'":"')):
        raise Lacking(f"was taken while {described(wanted)} was being undeleted")


def _selected(index: Index, wanted: Sequence[Name]) -> Iterator[Name]:
    names = [name for name in index.sizes if name.resource != "events" and any(contains(one, name) for one in wanted)]
    yield from names
    resources = {name.resource for name in names}
    claiming = {name.namespace.encode() for name in names if name.resource == "persistentvolumeclaims"}
    for name in index.sizes:
        if name.resource == DEFINITIONS and name.name in resources:
            yield name
        elif name.resource == "persistentvolumes" and claiming:
            value = index.stored(name)[1]
            if value.startswith(ENCRYPTED) or any(namespace in value for namespace in claiming):
                yield name


def select(file: BinaryIO, wanted: Sequence[Name], is_strict: bool = True, with_values: bool = True) -> Selection:
    """Raise Lacking, or Refused with what else is wrong with the snapshot. is_strict: whether one that an unfinished undelete has marked is lacking."""
    try:
        # A hundred times faster than the index.
        with mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
            if absent := next((one for one in wanted if content.find(f"/{one.namespace}/{one.name}".replace("//", "/").encode()) < 0), None):
                raise Lacking(f"does not have {described(absent)}")
        index = Index(file)
        for one in wanted:
            _require(index, one, is_strict)
        names = list(dict.fromkeys(_selected(index, wanted))) if with_values else []
        if (size := sum(index.sizes[name] for name in names)) > LIMIT:
            raise Refused(f"has {size >> 20} MiB of such objects, and the limit is {LIMIT >> 20} MiB: name single objects")
        values = {path: base64.b64encode(value).decode() for path, value in map(index.stored, names)}
        system = index.stored(SYSTEM)[1]
        is_still = Pages(file).transaction == index.pages.transaction
    except MALFORMED:
        raise Refused("is damaged, or is no snapshot of a Kubernetes cluster") from None
    if not is_still:
        raise Refused("is the database of a running member, which has nothing that the cluster lacks: name a snapshot")
    uid = None if system.startswith(ENCRYPTED) else UID.search(system)
    return Selection(cluster=uid[0].decode() if uid else "", values=pack(values))
