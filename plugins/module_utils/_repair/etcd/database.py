# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a member's files, in constant memory and without etcd, which answers nobody if it has started without a quorum.

The layouts are those of internal/common in bbolt, and of server/storage/schema and server/storage/wal in etcd.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import struct
from collections import Counter
from itertools import islice
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED, Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import ATTEMPTS, SnapshotError, revision
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.shared_keys import by_hash
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import fields

ALARMS = {1: "NOSPACE", 2: "CORRUPT"}
# Every cluster that kubeadm has made has one of these.
OF_A_CLUSTER = ("clusterrolebindings/kubeadm:", "deployments/", "daemonsets/")
_LEASE = re.compile(r"/leases/kube-system/[^/]+$")
# How many of the last changes are searched for Leases, and how many of those are compared.
LAST_CHANGES, LAST_LEASES = 20_000, 5


class Listed(TypedDict):
    """A member as a database lists it."""

    id: str
    name: str
    peer_url: str
    learner: bool


class Contents(TypedDict):
    """What a database says about its cluster."""

    members: list[Listed]
    removed: list[str]
    alarms: dict[str, list[str]]
    """The IDs of the members, by alarm."""
    revision: int


class Origin(TypedDict):
    """Which Kubernetes cluster a database is of."""

    cas: list[str]
    """The hashes of the CAs that its pods trust; none if ConfigMaps are encrypted."""
    empty: bool
    """Whether it certainly has nothing that kubeadm creates."""


def why_torn(path: Path) -> str | None:
    """Return what is certainly wrong with a database. That it cannot be read says something about the disk, and raises OSError."""
    try:
        with path.open("rb") as file:
            needed = Pages(file).length
            # In this order: bbolt grows the file before it commits.
            size = os.fstat(file.fileno()).st_size
    except FileNotFoundError:
        return "is missing"
    except (struct.error, ValueError):
        return "has no valid header"
    return f"is cut short: it has {size} of {needed} bytes" if size < needed else None


def contents(path: Path) -> Contents | None:
    """Read a database that may be in use; None if that fails."""
    for _attempt in range(ATTEMPTS):
        with contextlib.suppress(OSError, *MALFORMED), path.open("rb") as file:
            pages = Pages(file)
            found = Contents(members=[], removed=[key.decode() for key, _place, _length in pages.bucket(b"members_removed")], alarms={}, revision=0)
            for key, place, length in pages.bucket(b"members"):
                one = json.loads(pages.read(place, length))
                found["members"].append(Listed(id=key.decode(), peer_url=one["peerURLs"][0], name=one.get("name", ""), learner=one.get("isLearner", False)))
            for key, _place, _length in pages.bucket(b"alarm"):
                alarm = dict(fields(key))
                found["alarms"].setdefault(ALARMS[alarm[2]], []).append(format(alarm.get(1, 0), "x"))
            if Pages(file).transaction == pages.transaction:
                with contextlib.suppress(SnapshotError):  # It has no key yet.
                    found["revision"] = revision(path)
                return found
    return None


def _renewal(key_value: bytes) -> int:
    """Return spec.renewTime of a Lease, or 0 if it is encrypted. The value is four magic bytes and a runtime.Unknown, whose field 2 is the object."""
    with contextlib.suppress(*MALFORMED):
        value = dict(fields(key_value))[5]
        if value.startswith(b"k8s\0"):
            value = value[4:]
            for number in (2, 2, 4, 1):
                value = dict(fields(value))[number]
            return int(value)
    return 0


def last_write(path: Path) -> int | None:
    """Return when the control plane last renewed a Lease, which it does every few seconds, in seconds since the epoch.

    The file's time does not tell: a member without a quorum writes to its file, and takes new snapshots of old data.
    """
    for _attempt in range(ATTEMPTS):
        with contextlib.suppress(OSError, *MALFORMED), path.open("rb") as file:
            pages = Pages(file)
            leases = (pages.read(place, length) for key, place, length in islice(pages.changes(-1), LAST_CHANGES) if _LEASE.search(key))
            return max(map(_renewal, islice(leases, LAST_LEASES)), default=0) or None
    return None


def origin(path: Path, deadline: Deadline) -> Origin:
    """Read a snapshot from its beginning, where these objects usually are."""
    cas: list[str] | None = None
    is_cluster = False
    with contextlib.suppress(OSError, *MALFORMED), path.open("rb") as file:
        pages = Pages(file)
        for key, place, length in pages.changes():
            is_cluster = is_cluster or any(f"/{prefix}" in key for prefix in OF_A_CLUSTER)
            if cas is None and key.endswith("/configmaps/kube-system/kube-root-ca.crt"):
                cas = list(by_hash(pages.read(place, length, 2**20).decode("latin-1")))
            if (is_cluster and cas is not None) or not deadline.left:
                break
        else:
            return Origin(cas=cas or [], empty=not is_cluster)
    return Origin(cas=cas or [], empty=False)


def identity(wal: Path) -> tuple[str, str]:
    """Return the IDs of the member and of its cluster, which are the second record in each file of the log; empty if they are not there."""
    with contextlib.suppress(FileNotFoundError, *MALFORMED), max(wal.glob("*.wal")).open("rb") as file:
        for _record in range(2):
            length, padding = struct.unpack("<H5xB", file.read(8))
            record = file.read(length + (padding & 7))[:length]
        metadata = dict(fields(dict(fields(record))[3]))
        return format(metadata[1], "x"), format(metadata[2], "x")
    return "", ""


def resource(key: str) -> str:
    """Return a key without namespace and name, such as /registry/pods or /registry/example.com/widgets."""
    parts = key.split("/")[:-1]
    return "/".join(parts[: 1 if not key.startswith("/") else 4 if "." in "".join(parts[2:3]) else 3]) or "other keys"


def largest(path: Path, seconds: float = 20) -> str:
    """Name the resources that take the most room, with all revisions that are not compacted; none below 1 % of the database."""
    sizes: Counter[str] = Counter()
    deadline, whole = Deadline(seconds), False
    with contextlib.suppress(OSError, *MALFORMED), path.open("rb") as file:
        pages = Pages(file)
        for key, _place, length in pages.changes():
            if not deadline.left:
                break
            name = resource(key)
            sizes[name if name in sizes or len(sizes) < 10_000 else "other keys"] += length
        else:
            whole = True
    named = ", ".join(f"{name} {size / 2**20:.1f} MiB" for name, size in sizes.most_common(5) if 100 * size >= pages.length)
    return named if whole or not named else f"{named} (in the part that could be read)"
