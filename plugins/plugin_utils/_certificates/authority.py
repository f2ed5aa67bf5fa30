# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A CA's certificate and key, in the forms in which people get them. No message shows anything of a key.

`cryptography` is imported where it is used, because ansible-test loads plugins without it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from functools import lru_cache
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import constraints
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

if TYPE_CHECKING:
    from cryptography.x509 import Certificate

REISSUE = "have the CA issued again"
KEY_TYPES = "use RSA with at least 2048 bits, or ECDSA with P-256, P-384 or P-521"
USAGES = {"serverAuth": "1.3.6.1.5.5.7.3.1", "clientAuth": "1.3.6.1.5.5.7.3.2"}
# The critical extensions that Go's crypto/x509 handles; it rejects a chain with any other.
_HANDLED = {f"2.5.29.{number}" for number in (15, 17, 19, 30, 31, 32, 33, 36, 37, 54)}
# Signatures with SHA-1: RSA, ECDSA and DSA.
_SHA1 = ("1.2.840.113549.1.1.5", "1.2.840.10045.4.1", "1.2.840.10040.4.3")
_PEM_KEY = re.compile(rb"-----BEGIN [A-Z ]*PRIVATE KEY-----")


class Authority(NamedTuple):
    """A CA as kubeadm reads it, PEM."""

    certificate: str
    key: str
    issuers: str
    """The nearest first, and the root last if it was given. Empty for a root."""

    def __repr__(self) -> str:
        return "Authority(...)"


class Unusable(RefusedValue):
    """A certificate or key cannot be used."""

    def __init__(self, wrong: str, write: str) -> None:
        super().__init__(f"{wrong}; {write}")
        self.fault: Fault = (wrong, write)


def _certificates(data: bytes) -> list[Certificate]:
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm

    if b"-----BEGIN TRUSTED CERTIFICATE-----" in data:
        raise Unusable("its certificate is in OpenSSL's form TRUSTED CERTIFICATE", "convert each such block with `openssl x509 -in trusted.pem -out plain.pem`")
    try:
        found = x509.load_pem_x509_certificates(data) if b"-----BEGIN " in data else [x509.load_der_x509_certificate(data)]
        # These parts are parsed on first use.
        return list({(one, one.subject, one.issuer, len(one.extensions), _public(one)): one for one in found}.values())
    except UnsupportedAlgorithm:
        raise Unusable("a certificate has a type of key that Kubernetes cannot use", KEY_TYPES) from None
    except (ValueError, x509.InvalidVersion, x509.DuplicateExtension, x509.UnsupportedGeneralNameType):
        advice = "give PEM or DER; `openssl pkcs7 -print_certs` converts a .p7b file, and `openssl pkcs12 -nodes` a .pfx file"
        raise Unusable("its certificate is not an X.509 certificate, or is damaged", advice) from None


def _key(data: bytes) -> Any:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.asymmetric import ec, rsa

    blocks = _PEM_KEY.findall(data)
    if len(blocks) > 1:
        raise Unusable("its key is more than one key", "give only that of this CA")
    try:
        key = serialization.load_pem_private_key(data, None) if blocks else serialization.load_der_private_key(data, None)
    except TypeError:
        raise Unusable("its key is protected by a password", "decrypt it with `openssl pkey`, and encrypt the file with `ansible-vault`") from None
    except UnsupportedAlgorithm:
        key = None
    except ValueError:
        raise Unusable("its key is not a private key, or is damaged", "give PKCS#1, PKCS#8 or SEC 1, as PEM or DER") from None
    if isinstance(key, rsa.RSAPrivateKey) and key.key_size >= 2048:
        return key
    if isinstance(key, ec.EllipticCurvePrivateKey) and key.curve.name in ("secp256r1", "secp384r1", "secp521r1"):
        return key
    raise Unusable("its key has a type or size that a cluster cannot use", KEY_TYPES)


def _public(owner: Any) -> bytes:
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    return bytes(owner.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo))


def _pem(certificate: Certificate) -> str:
    from cryptography.hazmat.primitives.serialization import Encoding

    return certificate.public_bytes(Encoding.PEM).decode()


def _extension(certificate: Certificate, kind: str) -> Any:
    return next((one.value for one in certificate.extensions if type(one.value).__name__ == kind), None)


def _name(certificate: Certificate) -> str:
    return f"the certificate {certificate.subject.rfc4514_string()!r}"


def _issued(issuer: Certificate, certificate: Certificate) -> bool:
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm

    if certificate.issuer != issuer.subject:
        return False
    try:
        certificate.verify_directly_issued_by(issuer)
    except InvalidSignature:
        return False
    except (TypeError, ValueError, UnsupportedAlgorithm):  # a signature that cryptography does not check
        named, own = _extension(certificate, "AuthorityKeyIdentifier"), _extension(issuer, "SubjectKeyIdentifier")
        return named is None or own is None or named.key_identifier in (None, own.digest)
    return True


@lru_cache(maxsize=8)  # validating an RSA key is slow, and a plan asks many times
def parse(certificate: bytes, key: bytes) -> Authority:
    """The CA is the certificate that belongs to the key, and all others must be its issuers. Raises Unusable."""
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    given, private = _certificates(certificate), _key(key)
    chain = [one for one in given if _public(one) == _public(private)]
    if not chain:
        raise Unusable(f"its key does not belong to {' or '.join(map(_name, given))}", "give the key with which this CA was requested")
    if len(chain) > 1:
        raise Unusable("has several certificates for its key", "keep only the current one, and its issuers")
    if _public(private) not in chain[0].tbs_certificate_bytes:
        raise Unusable("its key is restricted to RSA-PSS or spells out its curve, which Kubernetes cannot use", KEY_TYPES)
    if below := [one for one in given if one not in chain and _issued(chain[0], one)]:
        write = "give the key of the CA that is to sign, or leave out the certificates below this one"
        raise Unusable(f"its key belongs to {_name(chain[0])}, which has issued {_name(below[0])}", write)
    while others := [one for one in given if one not in chain]:
        issuer = next((one for one in others if _issued(one, chain[-1])), None)
        if issuer is None:
            raise Unusable(f"{_name(others[0])} has not issued {_name(chain[-1])}", "give only the CA and its issuers, without a gap")
        chain.append(issuer)
    normalised = private.private_bytes(Encoding.PEM, PrivateFormat.TraditionalOpenSSL, NoEncryption()).decode()
    return Authority(_pem(chain[0]), normalised, "".join(map(_pem, chain[1:])))


def _chain(authority: Authority) -> list[Certificate]:
    return _certificates((authority.certificate + authority.issuers).encode())


def _extension_faults(one: Certificate, below: int, usages: Sequence[str]) -> Iterator[Fault]:
    basic, usage, extended = (_extension(one, kind) for kind in ("BasicConstraints", "KeyUsage", "ExtendedKeyUsage"))
    # An old root of X.509 version 1 has no extensions.
    if not (basic.ca if basic is not None else below and one.version.value == 0):
        yield "is not a CA", f"{REISSUE} with basicConstraints CA:TRUE"
        return
    if basic is not None and basic.path_length is not None and basic.path_length < below:
        yield f"allows {basic.path_length} CAs below it, and has {below}", f"{REISSUE} by an issuer with a greater path length"
    # Without it, OpenSSL cannot tell the CA from a successor of the same name, and Python 3.13 rejects what it issues.
    if not below and _extension(one, "SubjectKeyIdentifier") is None:
        yield "has no subject key identifier", f"{REISSUE} with that extension"
    if usage is not None and not usage.key_cert_sign:
        yield "may not sign certificates", f"{REISSUE} with the key usage keyCertSign"
    if extended is not None and (lacking := [name for name in usages if USAGES[name] not in (oid.dotted_string for oid in extended)]):
        yield f"has an extended key usage without {' and '.join(lacking)}", f"{REISSUE} with {' and '.join(usages)}, or without that extension"
    for extension in (extension for extension in one.extensions if extension.critical and not below):
        value = extension.value
        subtrees = [*(getattr(value, "permitted_subtrees", None) or ()), *(getattr(value, "excluded_subtrees", None) or ())]
        if extension.oid.dotted_string not in _HANDLED:
            yield f"has the critical extension {extension.oid.dotted_string}, which Kubernetes rejects", f"{REISSUE} without it"
        elif {type(name).__name__ for name in subtrees} & {"DirectoryName", "OtherName", "RegisteredID"}:
            yield "has a kind of name constraint that Kubernetes rejects", f"{REISSUE} with constraints on DNS names and addresses only"


def faults(authority: Authority, usages: Sequence[str], now: datetime) -> Iterator[Fault]:
    """Why clients would reject a certificate for these usages that the CA issues now."""
    for below, one in enumerate(_chain(authority)):
        if one.not_valid_after_utc <= now:
            yield f"{_name(one)} expired on {one.not_valid_after_utc:%Y-%m-%d %H:%M} UTC", "give a valid one"
        if one.not_valid_before_utc > now:
            yield f"{_name(one)} is not valid before {one.not_valid_before_utc:%Y-%m-%d %H:%M} UTC", "wait until then, or correct the controller's clock"
        yield from ((f"{_name(one)} {wrong}", write) for wrong, write in _extension_faults(one, below, usages))


def strict_faults(authority: Authority) -> Iterator[str]:
    """What Kubernetes accepts, but strict OpenSSL clients do not. Nobody checks a root's own signature."""
    for one in _chain(authority):
        if _extension(one, "KeyUsage") is None:
            yield f"{_name(one)} has no key usage"
        if any(type(extension.value).__name__ == "BasicConstraints" and not extension.critical for extension in one.extensions):
            yield f"{_name(one)} has basic constraints that are not critical"
        if one.signature_algorithm_oid.dotted_string in _SHA1 and one.issuer != one.subject:
            yield f"{_name(one)} is signed with SHA-1"


def forbidden(authority: Authority, names: Iterable[str]) -> list[str]:
    """The DNS names and addresses that the name constraints of the CA or its issuers do not allow."""
    return constraints.forbidden(constraints.certificates_in(authority.certificate + authority.issuers), names)


def is_below(authority: Authority, certificate: str) -> bool:
    """Whether the CA of this certificate has issued the authority, or one of its known issuers."""
    upper = _certificates(certificate.encode())[0]
    return any(_issued(upper, one) for one in _chain(authority))
