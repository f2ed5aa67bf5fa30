# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe and write an archive of a cluster, on a control plane or on the controller. plugin_utils/_backup/snapshot_archive.py has the format."""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from datetime import datetime, timezone
from typing import IO, Any, Callable, Iterable, Mapping, TypedDict
from urllib.parse import urlsplit

FORMAT = 1
DESCRIPTION, SECRETS, FILES, SUMS = "snapshot.json", "secrets.json", "files", "SHA256SUMS"
TIME = "%Y-%m-%dT%H:%M:%SZ"


class EtcdMember(TypedDict):
    """A member of etcd when the snapshot was taken."""

    name: str
    address: str


class Description(TypedDict):
    """What an archive says of itself without a password."""

    format: int
    cluster: str
    ca_hash: str
    kubernetes_version: str
    taken: str
    """In UTC, as TIME says."""
    host: str
    members: list[EtcdMember]
    revision: int
    """etcd's, of the last change in the snapshot."""
    keys: int
    size: int
    """Bytes of the snapshot: the database, and behind it its hash."""
    sha256: str
    """That hash, hexadecimal."""
    part_size: int
    encrypted: bool


class Contents(TypedDict):
    """What is secret in an archive, the database aside."""

    files: dict[str, str]
    """By their paths on a control plane: CAs, service account keys, and the file of encryption at rest."""
    cluster: dict[str, Any]
    """What module cluster_info told, kubeadm's documents with it."""
    key: str
    """Of the database's parts, hexadecimal; empty where nothing is encrypted."""


def describe(snapshot: Mapping[str, Any], cluster: Mapping[str, Any], host: str, ca_hash: str, part_size: int, encrypted: bool) -> Description:
    """What is written about a snapshot that module etcd_snapshot has taken on a host, of a cluster as cluster_info told it."""
    known = cluster["external_etcd"]["members"] if "external_etcd" in cluster else cluster["etcd_members"]
    members = [EtcdMember(name=member["name"], address=urlsplit(url).hostname or "") for member in known for url in member["peer_urls"][:1]]
    return Description(
        format=FORMAT,
        cluster=cluster["name"],
        ca_hash=ca_hash,
        kubernetes_version=cluster["version"],
        taken=snapshot["taken"],
        host=host,
        members=members,
        revision=snapshot["revision"] or 0,
        keys=snapshot["keys"] or 0,
        size=snapshot["size"] or 0,
        sha256=snapshot["sha256"] or "",
        part_size=part_size,
        encrypted=encrypted,
    )


def taken_at(description: Description) -> datetime:
    """When the snapshot was taken."""
    return datetime.strptime(description["taken"], TIME).replace(tzinfo=timezone.utc)


def part_count(description: Description) -> int:
    """In how many parts the database is."""
    return -(-description["size"] // description["part_size"])


def part_name(number: int, encrypted: bool) -> str:
    return f"etcd/{number:05}.gz{'.sealed' if encrypted else ''}"


def digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def as_json(value: Mapping[str, Any]) -> bytes:
    return json.dumps(value, indent=2).encode()


def write_tar(file: IO[bytes], description: Description, contents: Contents, parts: Iterable[bytes], encrypt: Callable[[bytes], bytes] | None = None) -> None:
    """Write to a file or a pipe. With `encrypt`, which is for the contents, the parts must be sealed already."""
    files = {name: text.encode() for name, text in contents["files"].items()}
    secret = as_json({**contents, "files": {name: digest(content) for name, content in files.items()}})
    sums: list[str] = []
    with tarfile.open(fileobj=file, mode="w|") as tar:

        def add(name: str, content: bytes) -> None:
            sums.append(f"{digest(content)}  {name}\n")
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o600
            tar.addfile(member, io.BytesIO(content))

        add(DESCRIPTION, as_json(description))
        for name, content in {SECRETS: secret, **{FILES + path: content for path, content in files.items()}}.items():
            add(name, encrypt(content) if encrypt else content)
        for number, part in enumerate(parts):
            add(part_name(number, encrypt is not None), part)
        add(SUMS, "".join(sums).encode())
