# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host's files say of etcd: its CA, a member on a dedicated host, and the external etcd that an API server uses."""

from __future__ import annotations

from pathlib import Path
from typing import Any, TypedDict
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._pki.certificates import CertificateError, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import (
    API_SERVER_MANIFEST,
    ETCD_CA,
    ETCD_CA_KEY,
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


class EtcdFacts(TypedDict):
    """What a host has of etcd."""

    ca_hash: str | None
    has_ca_key: bool
    dedicated: bool
    name: str | None
    address: str | None
    """Both are those of a dedicated host's member; None until it has a manifest."""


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
    manifest = text_of(root / ETCD_MANIFEST) if is_dedicated(root) else ""
    return EtcdFacts(
        ca_hash=read_ca_hash(root),
        has_ca_key=located(root, ETCD_CA_KEY).exists(),
        dedicated=is_dedicated(root),
        name=flag(manifest, "name"),
        address=urlsplit(flag(manifest, "initial-advertise-peer-urls") or "").hostname,
    )


def read_external(root: Path) -> dict[str, Any] | None:
    """Return kubeadm's etcd.external as this host's API server has it; None without an API server, and with a member beside it."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    servers = flag(manifest, "etcd-servers")
    if not servers or (root / ETCD_MANIFEST).exists():
        return None
    return {"endpoints": servers.split(","), **{field: path for field, name in FILE_FLAGS.items() if (path := flag(manifest, name))}}
