# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all control planes of a cluster share beside etcd's data, and without which those data are of no use: CAs, and the keys of tokens and Secrets."""

from __future__ import annotations

import contextlib
import hashlib
from pathlib import Path
from typing import Collection, Mapping, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, _to_be_signed, der_certificate, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import blocks, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import KEYRING, file_on_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, PKI, certificates_dir, located

# What `kubeadm init phase upload-certs` hands to control planes that join (cmd/kubeadm/app/phases/copycerts/copycerts.go).
SHARED = tuple(f"{PKI}/{name}" for name in ("ca.crt", "ca.key", "sa.key", "sa.pub", "front-proxy-ca.crt", "front-proxy-ca.key", "etcd/ca.crt", "etcd/ca.key"))
# With the files that only some clusters have.
RESTORED = (*SHARED, authorities.CHAIN, authorities.RETIRED)
# By their names in certificatesDir.
CAS = {name: one.trusted.removeprefix(f"{PKI}/") for name, one in authorities.AUTHORITIES.items() if name != authorities.SERVICE_ACCOUNT}
PUBLIC_KEY = "sa.pub"
CHAIN, RETIRED, ROTATION = (Path(path).name for path in (authorities.CHAIN, authorities.RETIRED, authorities.ROTATION))


class KeyHistory(TypedDict):
    """What one directory of certificates shows."""

    signing: dict[str, str]
    """The hashes of the public keys, by the names of the authorities."""
    certificates: dict[str, str]
    """Of those CAs and the retired ones, by hash."""


def by_hash(pem: str) -> dict[str, str]:
    """Return the readable certificates of a text by the hashes of their keys, in its order."""
    found: dict[str, str] = {}
    for block in public_blocks(pem):
        with contextlib.suppress(CertificateError):
            found.setdefault(public_key_pin(block), block)
    return found


def without(pem: str, hashes: Collection[str]) -> str:
    """Return the other certificates of a text, each once."""
    return "".join(certificate for pin, certificate in by_hash(pem).items() if pin not in hashes)


def _issuer_and_subject(pem: str) -> list[bytes]:
    der = der_certificate(pem)
    return [der[field.start : field.end] for field in _to_be_signed(der)[2:5:2]]


def _with_issuers(certificate: str, candidates: str) -> str:
    chain = [certificate]
    for candidate in by_hash(candidates).values():
        if _issuer_and_subject(candidate)[1] in [issuer for issuer, subject in map(_issuer_and_subject, chain) if issuer != subject]:
            chain.append(candidate)
    return "".join(chain)


def public_files(pki: Path) -> dict[str, str]:
    """Read them by their names. During a rotation, return them as if it ended now: only what signs is trusted, and the other CAs are retired."""
    files = {name: text for name in (*CAS.values(), PUBLIC_KEY, CHAIN, RETIRED) if (text := text_of(pki / name))}
    if not (pki / ROTATION).is_dir():
        return files
    first = {name: block for name in (*CAS.values(), PUBLIC_KEY) for block in public_blocks(files.get(name, ""))[:1]}
    retired = without("".join(files.get(name, "") for name in (RETIRED, *CAS.values())), by_hash("".join(first.values())))
    if CHAIN in files and by_hash(first.get("ca.crt", "")):
        files[CHAIN] = _with_issuers(first["ca.crt"], without(files[CHAIN], by_hash(files["ca.crt"])))
    return {name: text for name, text in {**files, **first, RETIRED: retired}.items() if text}


def history(files: Mapping[str, str]) -> KeyHistory:
    """Evaluate files, given by their names or their usual paths."""
    named = {path.removeprefix(f"/{PKI}/"): text for path, text in files.items()}
    found = KeyHistory(signing={}, certificates=by_hash(named.get(RETIRED, "")))
    for authority, name in CAS.items():
        for pin, certificate in list(by_hash(named.get(name, "")).items())[:1]:
            found["signing"][authority], found["certificates"][pin] = pin, certificate
    for key in blocks(named.get(PUBLIC_KEY, ""), "PUBLIC KEY")[:1]:
        found["signing"]["service_account"] = f"sha256:{hashlib.sha256(key).hexdigest()}"
    return found


def encryption_file(root: Path) -> str | None:
    """Return the path of the file with the keys by which the API server encrypts what it writes to etcd; None without encryption at rest."""
    path = file_on_host(text_of(root / API_SERVER_MANIFEST))
    return path.lstrip("/") if path else None


def read(root: Path) -> dict[str, str]:
    """Return the files by their usual paths, those that there are: the key of a CA may be kept elsewhere. Of a rotation, only what signs."""
    encryption = encryption_file(root)
    paths = [*SHARED, *([encryption] if encryption else []), KEYRING[1:]]
    files = {f"/{path}": located(root, path).read_text(encoding="utf-8") for path in paths if located(root, path).is_file()}
    return {**files, **{f"/{PKI}/{name}": text for name, text in public_files(root / certificates_dir(root)).items()}}


def missing(files: Mapping[str, str]) -> list[str]:
    """Return the files without which kubeadm could not make control planes."""
    return [f"/{path}" for path in SHARED if f"/{path}" not in files]


def write(files: Mapping[str, str], root: Path) -> None:
    """Write the files, each in one step; root alone reads them, but for certificates and public keys."""
    for path, content in files.items():
        target = root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        atomic.write(target, content, 0o644 if path.endswith((".crt", ".pub")) else 0o600, atomic.ROOT)
