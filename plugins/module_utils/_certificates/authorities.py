# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The CAs of a node and the key of service accounts: their files, and the record of a rotation."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path
from typing import NamedTuple, Optional, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_state
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI, located


class Authority(NamedTuple):
    """What signs certificates or tokens."""

    title: str
    trusted: str
    """The file with what is trusted. Its first block belongs to the key."""
    key: str


CLUSTER, ETCD, FRONT_PROXY, SERVICE_ACCOUNT = "cluster", "etcd", "front_proxy", "service_account"
AUTHORITIES = {
    CLUSTER: Authority("the cluster CA", f"{PKI}/ca.crt", f"{PKI}/ca.key"),
    ETCD: Authority("etcd's CA", f"{PKI}/etcd/ca.crt", f"{PKI}/etcd/ca.key"),
    FRONT_PROXY: Authority("the front proxy CA", f"{PKI}/front-proxy-ca.crt", f"{PKI}/front-proxy-ca.key"),
    SERVICE_ACCOUNT: Authority("the service-account key", f"{PKI}/sa.pub", f"{PKI}/sa.key"),
}
# ca.crt and its issuers, for pods: OpenSSL wants a self-signed root.
CHAIN = f"{PKI}/ca-chain.crt"
# CAs that were replaced. Nobody trusts them; they show that an old archive, or a node that was off, is of this cluster.
RETIRED = f"{PKI}/retired-cas.crt"
ROTATION = node_state.ROTATION
RECORD = f"{ROTATION}/record.json"
# The controller manager refuses to sign with a file of two certificates (kubeadm#1350).
SIGNER = f"{ROTATION}/signer.crt"
# The stage in which servers get certificates of the new CA.
SERVE = "serve"


class Rotation(TypedDict):
    """What a rotation replaces by what. It has no secret."""

    old: dict[str, str]
    new: dict[str, str]
    """Both by the names of the authorities, PEM."""
    old_issuers: str
    issuers: str
    """Those of the old and of the new cluster CA."""
    at_once: bool
    """Whether all stages are made in one step, since the hosts serve nobody."""
    reverted: bool
    """Whether `old` and `new` have changed places, because the rotation is taken back."""


class Authorities(TypedDict):
    """What a host has of them."""

    trusted: dict[str, str]
    chain: Optional[str]
    retired: str
    rotation: Optional[Rotation]


def turned_back(rotation: Rotation) -> Rotation:
    """Return the rotation that takes one back."""
    if rotation["reverted"]:
        return rotation
    return Rotation(old=rotation["new"], new=rotation["old"], old_issuers=rotation["issuers"], issuers=rotation["old_issuers"], at_once=False, reverted=True)


def with_signer(manifest: str, root: Path) -> str:
    """Return a manifest of kubeadm's as it has to be while ca.crt has two certificates."""
    if "--cluster-signing-cert-file=" not in manifest or not located(root, SIGNER).exists():
        return manifest
    return re.sub(r"(--cluster-signing-cert-file=\S*)/ca\.crt", rf"\1{SIGNER[len(PKI) :]}", manifest)


def read_rotation(root: Path) -> Rotation | None:
    """Return the rotation that a host takes part in."""
    record: Rotation | None = step_records.load(located(root, RECORD))
    return record


def stage_mark(rotation: Rotation, stage: str, root: Path) -> Path:
    """Return the file which says that the processes have loaded the files of a stage, and since when."""
    return located(root, ROTATION) / f"{'reverted-' if rotation['reverted'] else ''}{stage}.done"


def key_file(public: str, root: Path) -> Path:
    """Return where the key of a certificate, or of a public key, is kept during the rotation."""
    return located(root, ROTATION) / f"{hashlib.sha256(public.encode()).hexdigest()[:16]}.key"


def serving_authority(root: Path) -> str | None:
    """Return the CA that has to sign the API server's certificate during a rotation, while clients may know no other; None at other times."""
    rotation = read_rotation(root)
    if rotation is None or CLUSTER not in rotation["new"] or rotation["at_once"] or (not rotation["reverted"] and stage_mark(rotation, SERVE, root).exists()):
        return None
    original = rotation["new" if rotation["reverted"] else "old"][CLUSTER]
    return original if original in public_blocks(text_of(located(root, AUTHORITIES[CLUSTER].trusted))) else None


def read_authorities(root: Path) -> Authorities:
    """Read the public files."""
    return Authorities(
        trusted={name: text for name, one in AUTHORITIES.items() if (text := "".join(public_blocks(text_of(located(root, one.trusted)))))},
        chain="".join(public_blocks(text_of(located(root, CHAIN)))) or None,
        retired="".join(public_blocks(text_of(located(root, RETIRED)))),
        rotation=read_rotation(root),
    )
