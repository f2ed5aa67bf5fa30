# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks keys from an archive against what is left on a host: they may have been rotated since."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
from pathlib import Path
from typing import Iterator, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import key_pairs
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, PKI, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.reader import AUTHORITIES, LEAVES

TOKENS = "var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/*/token"


def _signers_of_tokens(root: Path) -> set[str]:
    """Return the IDs of the keys that have signed the tokens of this node's pods."""
    found = set()
    for file in root.glob(TOKENS):
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            found.add(json.loads(base64.urlsafe_b64decode(file.read_bytes().partition(b".")[0] + b"=="))["kid"])
    return found


def _key_id(der: bytes) -> str:
    """As keyIDFromPublicKey in pkg/serviceaccount/jwt.go of k8s.io/kubernetes."""
    return base64.urlsafe_b64encode(hashlib.sha256(der).digest()).decode().rstrip("=")


def contradictions(copies: Mapping[str, str], root: Path) -> Iterator[str]:
    """Say which of the archive's files are not those that this host has used."""

    def text(name: str) -> str:
        return copies.get(name) or text_of(located(root, f"{PKI}/{name}"))

    for stem in AUTHORITIES:
        crt, key = f"{stem}.crt", f"{stem}.key"
        if key in copies and key_pairs.is_certificate(text(crt)) and key_pairs.is_mismatched(text(crt), copies[key]):
            yield f"its {key} does not match this host's {crt}"
        pairs = [(text(f"{leaf}.crt"), text(f"{leaf}.key")) for leaf, (authority, _user) in LEAVES.items() if authority == stem]
        pairs += [(text_of(root / KUBELET_CERTIFICATE),) * 2] if stem == "ca" else []
        pairs = [pair for pair in pairs if key_pairs.is_certificate(pair[0])]
        if crt in copies and pairs and all(key_pairs.is_foreign(*pair, copies[crt], True) for pair in pairs):
            yield f"its {crt} has signed none of this host's certificates"
    if {"sa.key", "sa.pub"} & set(copies):
        own = [der for der in key_pairs.blocks(text("sa.pub"), "PUBLIC KEY") if key_pairs.contains_public_key(text("sa.key"), der)]
        if not own:
            yield "its service account key does not match the half of the pair that this host has left"
        elif (signers := _signers_of_tokens(root)) and signers.isdisjoint(map(_key_id, own)):
            yield "its sa.key has signed no token of this node's pods"
    for path in (name for name in copies if name.startswith("/")):
        # With other keys, a running API server would drop the only ones that read the Secrets.
        if backups.last_written(path) and not backups.is_latest(path, copies[path].encode()):
            yield f"its {path} is not the one that was last written here"
