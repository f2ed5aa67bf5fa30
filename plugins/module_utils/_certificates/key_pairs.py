# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a key belongs to a certificate, and whether a CA has signed it. Each question has a form that compares bytes, and one that asks OpenSSL."""

from __future__ import annotations

import base64
import contextlib
import functools
import re
import ssl

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import PARTIAL_CHAIN, present, server_context, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import (
    _element,
    _to_be_signed,
    der_certificate,
    first_certificate,
    validity,
)

_BLOCK = re.compile(r"-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----")
# The extension subjectKeyIdentifier, RFC 5280, section 4.2.1.2.
_KEY_IDENTIFIER = re.compile(rb"\x06\x03\x55\x1d\x0e\x04\x16\x04\x14(.{20})", re.DOTALL)
# Of OpenSSL's x509_vfy.h: the flag NO_CHECK_TIME, and the errors of an unknown issuer or a wrong signature.
_ANY_ANCHOR_ANY_TIME = PARTIAL_CHAIN | 0x200000
_NOT_SIGNED = (2, 7, 18, 19, 20, 21)


def decoded(data: str) -> str:
    """Return the text that a kubeconfig embeds; empty if it is not base64."""
    try:
        return base64.b64decode(data).decode("utf-8", "replace")
    except ValueError:
        return ""


def blocks(pem: str, kind: str) -> list[bytes]:
    """Return the DER of the complete blocks whose label ends with `kind`."""
    found = []
    for label, data in _BLOCK.findall(pem):
        with contextlib.suppress(ValueError):
            der = base64.b64decode(data)
            if label.endswith(kind) and _element(der, 0).end == len(der):
                found.append(der)
    return found


def public_blocks(pem: str) -> list[str]:
    """Return the certificates and public keys of a text, formatted as kubeadm does, so that they can be compared."""
    found = [(label, "".join(data.split())) for label, data in _BLOCK.findall(pem) if label.endswith(("CERTIFICATE", "PUBLIC KEY"))]
    return ["\n".join([f"-----BEGIN {label}-----", *re.findall(".{1,64}", data), f"-----END {label}-----\n"]) for label, data in found]


def is_certificate(pem: str) -> bool:
    """Tell whether the first certificate of a text can be read."""
    try:
        validity(pem)
    except ValueError:
        return False
    return True


def contains_public_key(key: str, public: bytes) -> bool:
    """Tell whether a private key has the end of a public one in it: RSA's modulus and exponent, or the point of an elliptic curve."""
    return any(public[-32:] in der for der in blocks(key, "PRIVATE KEY"))


def names_issuer(certificate: str, authority: str) -> bool:
    """Tell whether a certificate has the key identifier of a CA in it. The CAs of all kubeadm clusters have the same names."""
    identifiers = [found for der in blocks(authority, "CERTIFICATE") for found in _KEY_IDENTIFIER.findall(der)]
    return any(identifier in der for der in blocks(certificate, "CERTIFICATE") for identifier in identifiers)


def has_issuer(certificate: str, authority: str) -> bool:
    """Tell whether a certificate's issuer has the subject of a CA."""
    lower, upper = der_certificate(certificate), der_certificate(authority)
    issuer, subject = _to_be_signed(lower)[2], _to_be_signed(upper)[4]
    return lower[issuer.start : issuer.end] == upper[subject.start : subject.end]


def is_root(certificate: str) -> bool:
    """Tell whether a certificate names itself as its issuer."""
    return has_issuer(certificate, certificate)


def _context(certificate: str, key: str, server: bool) -> ssl.SSLContext:
    pair = certificate if certificate == key else f"{certificate}\n{key}"
    return server_context(pair) if server else present(unverified(), pair)


def is_mismatched(certificate: str, key: str) -> bool:
    """Tell whether a key is certainly not that of a certificate. What only the host's crypto policy refuses is no evidence."""
    der = der_certificate(certificate)
    if contains_public_key(key, der[: _to_be_signed(der)[5].end]):
        return False
    try:
        _context(certificate, key, True)
    except ssl.SSLError as error:
        return "_TOO_" not in str(error)
    return False


def _handshake(certificate: str, key: str, authority: str, verifier: int) -> bool:
    """The client (0) or the server (1) verifies the other. Return whether it has finished."""
    contexts = [_context(certificate, key, server) for server in (False, True)]
    contexts[verifier].load_verify_locations(cadata=b"".join(blocks(authority, "CERTIFICATE")))
    contexts[verifier].verify_mode = ssl.CERT_REQUIRED
    contexts[verifier].verify_flags |= _ANY_ANCHOR_ANY_TIME
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = [contexts[0].wrap_bio(down, up), contexts[1].wrap_bio(up, down, server_side=True)]
    for side in sides * 3:
        with contextlib.suppress(ssl.SSLWantReadError):
            side.do_handshake()
    return bool(sides[verifier].getpeercert())


def is_client_of(certificate: str, key: str, authority: str) -> bool:
    """Tell whether a CA has certainly signed a client certificate, expired or not, and the key is certainly its own."""
    try:
        return _handshake(first_certificate(certificate), key, authority, 1)
    except (ssl.SSLError, ValueError):
        return False


@functools.lru_cache(maxsize=64)
def is_foreign(certificate: str, key: str, authority: str, thorough: bool) -> bool:
    """Tell whether a certificate is certainly not signed by a CA. ssl verifies only in a handshake, so there is one in memory for each purpose."""
    if not thorough and names_issuer(certificate, authority):
        return False
    for verifier in (0, 1):
        try:
            _handshake(certificate, key, authority, verifier)
            return False
        except (ssl.SSLError, ValueError) as error:
            if getattr(error, "verify_code", None) in _NOT_SIGNED:
                return True
    return False
