# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates that tests of TLS need: an authority, and what it signs."""

from __future__ import annotations

import base64
import datetime
import ipaddress
from typing import NamedTuple

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

NOW = datetime.datetime.now(datetime.timezone.utc)


class Authority(NamedTuple):
    key: ec.EllipticCurvePrivateKey
    certificate: x509.Certificate

    @property
    def pem(self) -> str:
        return self.certificate.public_bytes(serialization.Encoding.PEM).decode()


def certificate(
    subject: str, key: ec.EllipticCurvePrivateKey, issuer: Authority | None, names: list[x509.GeneralName], days: int = 1
) -> x509.Certificate:
    """A certificate since the day before yesterday, for so many more days; without an issuer it is an authority's own."""
    name = x509.Name.from_rfc4514_string(subject) if subject.startswith("CN=") else x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, subject)])
    builder = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(issuer.certificate.subject if issuer else name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(NOW - datetime.timedelta(days=2))
        .not_valid_after(NOW + datetime.timedelta(days=days))
        .add_extension(x509.BasicConstraints(ca=issuer is None, path_length=None), critical=True)
    )
    if names:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    return builder.sign(issuer.key if issuer else key, hashes.SHA256())


def authority(name: str, days: int = 10) -> Authority:
    key = ec.generate_private_key(ec.SECP256R1())
    return Authority(key, certificate(name, key, None, [], days))


def served(subject: str, issuer: Authority, names: list[str], days: int = 1) -> str:
    """What a TLS server is given, PEM: a key and its certificate for these names and addresses."""
    key = ec.generate_private_key(ec.SECP256R1())
    general: list[x509.GeneralName] = [x509.IPAddress(ipaddress.ip_address(name)) if name[0].isdigit() else x509.DNSName(name) for name in names]
    private = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return (private + certificate(subject, key, issuer, general, days).public_bytes(serialization.Encoding.PEM)).decode()


def admin_conf(trusted: str, pair: str) -> str:
    """A kubeconfig that embeds a CA, and what `served` returns."""
    start = pair.index("-----BEGIN CERTIFICATE")
    ca, key, client = (base64.b64encode(part.encode()).decode() for part in (trusted, pair[:start], pair[start:]))
    cluster = f"clusters:\n- cluster:\n    certificate-authority-data: {ca}\n    server: https://api.lab.test:6443\n"
    return f"{cluster}users:\n- user:\n    client-certificate-data: {client}\n    client-key-data: {key}\n"
