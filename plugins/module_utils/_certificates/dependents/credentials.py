# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a text has a certificate, a token or a trust bundle that stops working with an old authority."""

from __future__ import annotations

import base64
import hashlib
import re
import ssl
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import _children, _element, _to_be_signed, der_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import blocks, decoded, names_issuer

SERVICE_ACCOUNT = "service_account"
NAMES = ("cluster", "etcd", "front_proxy", SERVICE_ACCOUNT)
# Not parsed as YAML: a kubeconfig may be a string inside another document. caData and certData are client-go's names, which Argo CD stores.
_EMBEDDED = re.compile(r"""(?:certificate-authority-data|client-certificate-data|caData|certData)[\\"' ]*:[\s\\"'>|-]*([A-Za-z0-9+/=]+)""")
_COMMENT = re.compile(r"^[ \t]*#.*", re.MULTILINE)
_TOKEN_HEADER = re.compile(r"(?<![\w-])(eyJ[\w-]+)\.eyJ", re.ASCII)
_AUTHORITY_KEY = bytes.fromhex("0603551d23")  # OBJECT IDENTIFIER 2.5.29.35
_RSA = bytes.fromhex("06092a864886f70d010101")  # OBJECT IDENTIFIER 1.2.840.113549.1.1.1


class _Certificate(NamedTuple):
    der: bytes
    issuer: bytes
    subject: bytes
    key: bytes
    signature: bytes


def _parse(der: bytes) -> _Certificate:
    fields = [der[one.start : one.end] for one in _to_be_signed(der)]
    _signed, _algorithm, signature = _children(der, _element(der, 0))
    return _Certificate(der, fields[2], fields[4], fields[5], der[signature.content + 1 : signature.end])


def _certificates(text: str) -> Iterator[_Certificate]:
    for der in blocks(text, "CERTIFICATE"):
        with suppress(ValueError):
            yield _parse(der)


def _fits_rsa_key(signature: bytes, key: bytes) -> bool:
    """Only the signer's key reveals the padding of RFC 8017, section 9.2. That tells two CAs apart; it verifies nothing."""
    _algorithm, bits = _children(key, _element(key, 0))
    modulus, exponent = (int.from_bytes(key[one.content : one.end], "big") for one in _children(key, _element(key, bits.content + 1)))
    return f"{pow(int.from_bytes(signature, 'big'), exponent, modulus):x}".startswith("1" + "ff" * 8)


def _is_issued(one: _Certificate, authority: _Certificate) -> bool:
    if one.issuer != authority.subject or one.issuer == one.subject:
        return False
    if names_issuer(ssl.DER_cert_to_PEM_cert(one.der), ssl.DER_cert_to_PEM_cert(authority.der)):
        return True
    # `openssl x509 -req` may write no key identifier.
    return _fits_rsa_key(one.signature, authority.key) if _RSA in authority.key else _AUTHORITY_KEY not in one.der


def _public_keys(option: str, given: Mapping[str, str]) -> dict[str, bytes]:
    keys = {}
    for name, pem in given.items():
        if name not in NAMES:
            raise Refused(f"{option} names the unknown authority {name}: use {', '.join(NAMES)}")
        try:
            keys[name] = blocks(str(pem), "PUBLIC KEY")[0] if name == SERVICE_ACCOUNT else _parse(der_certificate(str(pem))).key
        except (ValueError, IndexError):
            raise Refused(f"{option}.{name} cannot be read: give a {'public key' if name == SERVICE_ACCOUNT else 'certificate'} in PEM format") from None
    return keys


class Rotation:
    """The authorities that are replaced, as public PEM by name. Of several blocks, the first counts."""

    def __init__(self, old: Mapping[str, str], new: Mapping[str, str]) -> None:
        self._new = _public_keys("new", new)
        keys = {name: key for name, key in _public_keys("old", old).items() if key != self._new.get(name)}
        self._cas = {name: _parse(der_certificate(old[name])) for name in keys if name != SERVICE_ACCOUNT}
        # See keyIDFromPublicKey in pkg/serviceaccount/jwt.go.
        self._key_id = base64.urlsafe_b64encode(hashlib.sha256(keys[SERVICE_ACCOUNT]).digest()).decode().rstrip("=") if SERVICE_ACCOUNT in keys else ""
        self.affects_pods = "cluster" in old or SERVICE_ACCOUNT in old

    def _of_pem(self, text: str) -> Iterator[tuple[str, str]]:
        found = list(_certificates(text))
        keys = {one.key for one in found}
        for name, authority in self._cas.items():
            if any(_is_issued(one, authority) for one in found if one.key not in self._new.values()):
                yield "client_certificate", name
            elif authority.key in keys and self._new.get(name) not in keys:
                yield "ca_bundle", name

    def uses(self, text: str) -> list[tuple[str, str]]:
        """Return how a text depends on old authorities, and on which."""
        text = _COMMENT.sub("", text)
        found = set(self._of_pem(text))
        found.update(("kubeconfig", name) for data in _EMBEDDED.findall(text) for _use, name in self._of_pem(decoded(data)))
        if self._key_id and any(self._key_id in decoded(f"{one}==".replace("-", "+").replace("_", "/")) for one in _TOKEN_HEADER.findall(text)):
            found.add(("token", SERVICE_ACCOUNT))
        return sorted(found)


def kubeconfig_depends(text: str, old: Mapping[str, str], new: Mapping[str, str]) -> bool:
    """Tell whether a kubeconfig trusts an old CA without the new one, or has a certificate or token of an old authority. Files that it names are not read."""
    return bool(Rotation(old, new).uses(text))
