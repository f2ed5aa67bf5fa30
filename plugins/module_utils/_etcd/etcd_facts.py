# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host's files say of etcd: its CA, a member on a dedicated host, and the external etcd that an API server uses."""

from __future__ import annotations

import os
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple, Sequence, TypedDict
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import Node, YamlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    API_SERVER_MANIFEST,
    ETCD_CA,
    ETCD_CA_KEY,
    ETCD_DATA,
    ETCD_MANIFEST,
    PKI,
    flag,
    located,
)

# Makes the kubelet run static pods without a cluster. A host that has it is a dedicated etcd host.
STANDALONE_KUBELET = "etc/systemd/system/kubelet.service.d/30-quorum-kubeadm-etcd.conf"
API_SERVER_CLIENT = f"{PKI}/apiserver-etcd-client"
# The API server's flags, by the fields of etcd.external that kubeadm makes them from.
FILE_FLAGS = {"caFile": "etcd-cafile", "certFile": "etcd-certfile", "keyFile": "etcd-keyfile"}
# etcd 3.5 takes only the second, 3.7 only the first.
DEFRAGMENT_FLAGS = ("bootstrap-defrag-threshold-megabytes", "experimental-bootstrap-defrag-threshold-megabytes")


class _OfSomeMembers(TypedDict, total=False):
    defragmentation: dict[str, str]
    """Those of DEFRAGMENT_FLAGS that the member's manifest has."""


class EtcdFacts(_OfSomeMembers):
    """What a host has of etcd."""

    ca_hash: str | None
    has_ca_key: bool
    dedicated: bool
    name: str | None
    address: str | None
    """Both are those of a dedicated host's member; None until it has a manifest."""


class Directories(NamedTuple):
    """Where the host has a member's data and its write-ahead log."""

    data: Path
    wal: Path

    @property
    def database(self) -> Path:
        return self.data / "member/snap/db"


def _value(node: Node, *path: str) -> str:
    for name in path:
        node = next((child for key, child in node.children if key and key.value == name), Node(0, 0))
    return node.value or ""


def on_host(path: str, entries: Sequence[yaml_reader.Entry], root: Path) -> Path | None:
    """Return where the host has a path of a static pod. After a restore by hand, the volume often has another path than the flag."""
    mounts, volumes = ([one.node for one in entries if one.path[-2:] == (name, yaml_reader.ITEM)] for name in ("volumeMounts", "volumes"))
    sources = {_value(volume, "name"): _value(volume, "hostPath", "path") for volume in volumes}
    for mount in sorted(mounts, key=lambda one: -len(_value(one, "mountPath"))):
        if PurePosixPath(path).is_relative_to(target := _value(mount, "mountPath")):
            source = sources.get(_value(mount, "name"))
            return root / source.lstrip("/") / _value(mount, "subPath") / os.path.relpath(path, target) if source else None
    return None


def usual_directories(root: Path) -> Directories:
    """Return kubeadm's defaults."""
    return Directories(root / ETCD_DATA, root / ETCD_DATA / "member/wal")


def directories_in(manifest: str, root: Path) -> Directories | None:
    """Return the directories of etcd's manifest; None if it does not name them, or they are on no volume of the host."""
    try:
        entries = yaml_reader.entries(manifest)
    except YamlError:
        return None
    words = [one.value for one in entries if one.path[-2:] in (("command", yaml_reader.ITEM), ("args", yaml_reader.ITEM))]
    # A value may be a word of its own.
    pairs = (word.partition("=")[::2] if "=" in word else (word, following) for word, following in zip(words, [*words[1:], ""]))
    flags = {name.lstrip("-"): value for name, value in pairs if name.startswith("-")}
    variables = {_value(one.node, "name"): _value(one.node, "value") for one in entries if one.path[-2:] == ("env", yaml_reader.ITEM)}
    inside = flags.get("data-dir") or variables.get("ETCD_DATA_DIR", "")
    data, wal = (on_host(path, entries, root) for path in (inside, flags.get("wal-dir") or variables.get("ETCD_WAL_DIR") or f"{inside}/member/wal"))
    return Directories(data, wal) if data and wal and "config-file" not in flags else None


def read_directories(root: Path) -> Directories:
    """Return the directories of this host's member; the usual ones without a manifest that names them."""
    return directories_in(text_of(root / ETCD_MANIFEST), root) or usual_directories(root)


def is_dedicated(root: Path) -> bool:
    """Tell whether the host is set up for an etcd member and nothing else."""
    return (root / STANDALONE_KUBELET).exists()


def read_ca_hash(root: Path) -> str | None:
    """Return the pin of etcd's CA; None if there is none that can be read."""
    try:
        return public_key_pin(text_of(located(root, ETCD_CA)))
    except CertificateError:
        return None


def read_etcd_facts(root: Path) -> EtcdFacts:
    """Read the host below `root`."""
    member = text_of(root / ETCD_MANIFEST)
    manifest = member if is_dedicated(root) else ""
    found = EtcdFacts(
        ca_hash=read_ca_hash(root),
        has_ca_key=located(root, ETCD_CA_KEY).exists(),
        dedicated=is_dedicated(root),
        name=flag(manifest, "name"),
        address=urlsplit(flag(manifest, "initial-advertise-peer-urls") or "").hostname,
    )
    if flags := {name: value for name in DEFRAGMENT_FLAGS if name in member and (value := flag(member, name))}:
        found["defragmentation"] = flags
    return found


def read_external(root: Path) -> dict[str, Any] | None:
    """Return kubeadm's etcd.external as this host's API server has it; None without an API server, and with a member beside it."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    servers = flag(manifest, "etcd-servers")
    if not servers or (root / ETCD_MANIFEST).exists():
        return None
    return {"endpoints": servers.split(","), **{field: path for field, name in FILE_FLAGS.items() if (path := flag(manifest, name))}}
