# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How far a host is in the rotation of its authorities, and what keeps it from one."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from datetime import datetime, timezone
from pathlib import Path
from typing import NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import (
    AUTHORITIES,
    CLUSTER,
    ETCD,
    FRONT_PROXY,
    SERVICE_ACCOUNT,
    Rotation,
    read_authorities,
    read_rotation,
    stage_mark,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import authority_of, credentials_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_certificate, is_foreign, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SIGNED_BY_CLUSTER, requests_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import KUBELET_SERVER, PLACES, TIME_FORMAT
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, PKI, STATIC_PODS, located

# `serve` begins the last stage: until then, clients that know only the old CA accept the API servers and kubelets.
STAGES = BEFORE, TRUST, ISSUE, SERVE, DISTRUST = "before", "trust", "issue", authorities.SERVE, "distrust"
SERVING = ("apiserver", KUBELET_SERVER)
# The flags that a rotation relies on, and the files in certificatesDir that they may name.
FLAGS: dict[str, dict[str, tuple[str, ...]]] = {
    CLUSTER: {
        "client-ca-file|kubelet-certificate-authority": ("ca.crt",),
        "root-ca-file": ("ca.crt", "ca-chain.crt"),
        "cluster-signing-cert-file": ("ca.crt", "rotation/signer.crt"),
        "cluster-signing-key-file": ("ca.key",),
        "cluster-signing-[a-z-]+-cert-file": (),
        "tls-cert-file": ("apiserver.crt",),
        "kubelet-client-certificate": ("apiserver-kubelet-client.crt",),
    },
    ETCD: {
        "etcd-cafile|trusted-ca-file|peer-trusted-ca-file": ("etcd/ca.crt",),
        "etcd-certfile|cert-file|peer-cert-file": ("apiserver-etcd-client.crt", "etcd/server.crt", "etcd/peer.crt"),
    },
    FRONT_PROXY: {"requestheader-client-ca-file": ("front-proxy-ca.crt",), "proxy-client-cert-file": ("front-proxy-client.crt",)},
    SERVICE_ACCOUNT: {"service-account-key-file": ("sa.pub",), "service-account-signing-key-file|service-account-private-key-file": ("sa.key",)},
}


class Leaf(NamedTuple):
    """A certificate that one of the CAs has signed."""

    name: str
    path: Path
    authority: str
    certificate: str
    key: str


class Progress(TypedDict):
    """The facts about a host."""

    reached: str
    keyless: list[str]
    """The authorities whose key is not on the host."""
    own_flags: dict[str, list[str]]
    """By authority, the flags that name other files than kubeadm's."""


def is_before(stage: str, other: str) -> bool:
    """Compare two stages."""
    return STAGES.index(stage) < STAGES.index(other)


def leaves(root: Path) -> Iterator[Leaf]:
    """Yield those that the host uses."""
    names = {one.trusted: name for name, one in AUTHORITIES.items()}
    for place in PLACES:
        if place.authority or (place.name == KUBELET_SERVER and not (place.path == SIGNED_BY_CLUSTER and requests_certificate(root))):
            continue
        path = located(root, place.path)
        certificate = key = text_of(path)
        if path.suffix == ".conf":
            certificate, key = credentials_in(certificate)
        elif path.suffix == ".crt":
            key = text_of(path.with_suffix(".key"))
        if certificate or place.name == KUBELET_SERVER:
            yield Leaf(place.name, path, names[f"{PKI}/{authority_of(place.name)}.crt"], certificate, key)


def to_issue(new: Mapping[str, str], serving: bool, root: Path, expired: bool = False) -> list[Leaf]:
    """Return the certificates that the new CAs have not signed; on request also serving certificates, and expired ones of any CA."""

    def is_wanted(leaf: Leaf) -> bool:
        if not is_certificate(leaf.certificate):
            return leaf.authority in new
        if leaf.authority in new and is_foreign(leaf.certificate, leaf.key, new[leaf.authority], True):
            return True
        return expired and validity(leaf.certificate).not_after <= datetime.now(timezone.utc)

    return [leaf for leaf in leaves(root) if (serving or leaf.name not in SERVING) and is_wanted(leaf)]


def stage_of_files(rotation: Rotation, root: Path) -> str:
    """Return the last stage that the files are in."""
    new = rotation["new"]
    files = [(new[name], public_blocks(text)) for name, text in read_authorities(root)["trusted"].items() if name in new]
    left = [leaf.name for leaf in to_issue(new, True, root)]
    if any(wanted not in trusted for wanted, trusted in files):
        return BEFORE
    if any(wanted != trusted[0] for wanted, trusted in files) or set(left) - set(SERVING):
        return TRUST
    return ISSUE if left else SERVE if any(len(trusted) > 1 for _wanted, trusted in files) else DISTRUST


def reached(rotation: Rotation, root: Path) -> str:
    """Return the last stage that both the files and the processes are in."""
    # What is taken back to has been trusted all along.
    loaded = [TRUST if rotation["reverted"] else BEFORE, *(stage for stage in STAGES if stage_mark(rotation, stage, root).exists())]
    return min(loaded[-1], stage_of_files(rotation, root), key=STAGES.index)


def now() -> str:
    """Return the time as the marks have it."""
    return datetime.now(timezone.utc).strftime(TIME_FORMAT)


def _own_flags(name: str, manifests: Mapping[str, str], root: Path) -> Iterator[str]:
    pki = located(root, AUTHORITIES[CLUSTER].trusted).parent
    for component, manifest in manifests.items():
        for flags, files in FLAGS[name].items():
            for flag, value in re.findall(rf"(?m)^[^#\n]*?--({flags})=([^\s\"',\]]*)", manifest):
                # The others serve only their metrics with it.
                is_relied_on = flag != "tls-cert-file" or component == "kube-apiserver"
                if is_relied_on and (root / value.lstrip("/")).resolve() not in [(pki / file).resolve() for file in files]:
                    yield f"--{flag}={value}"


def read_progress(root: Path) -> Progress:
    """Gather the facts."""
    rotation = read_rotation(root)
    manifests = {component: text_of(root / MANIFESTS / f"{component}.yaml") for component in STATIC_PODS}
    return Progress(
        reached=reached(rotation, root) if rotation else BEFORE,
        keyless=[name for name, one in AUTHORITIES.items() if not located(root, one.key).exists()],
        own_flags={name: flags for name in AUTHORITIES if (flags := sorted(set(_own_flags(name, manifests, root))))},
    )
