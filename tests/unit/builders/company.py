# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates as a company's PKI issues them."""

from __future__ import annotations

import ipaddress
from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


class Issued:
    """A CA, unless `extensions` replace its own. Those are critical."""

    def __init__(self, name, issuer=None, *extensions, private=None, days=(-9000, 9000), identified=True):
        self.private = private or ec.generate_private_key(ec.SECP256R1())
        self.subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
        signer, public = issuer or self, self.private.public_key()
        self.identifier = x509.SubjectKeyIdentifier.from_public_key(public)
        begin, end = (datetime.now(timezone.utc) + timedelta(days=count) for count in days)
        builder = x509.CertificateBuilder(signer.subject, self.subject, public, x509.random_serial_number(), begin, end)
        for extension in {type(one): one for one in (x509.BasicConstraints(True, None), *extensions)}.values():
            builder = builder.add_extension(extension, True)
        if identified:
            builder = builder.add_extension(self.identifier, False)
        builder = builder.add_extension(x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(signer.identifier), False)
        self.certificate = builder.sign(signer.private, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()
        self.key = self.key_as("PKCS8").decode()
        self.issuers = issuer.chain if issuer else ""
        self.chain = self.certificate + self.issuers
        self.entry = {"certificate": self.chain, "key": self.key}

    def key_as(self, form, encoding="PEM", password=None):
        encryption = serialization.BestAvailableEncryption(password) if password else serialization.NoEncryption()
        return self.private.private_bytes(getattr(serialization.Encoding, encoding), getattr(serialization.PrivateFormat, form), encryption)


def constraints(permitted=(), excluded=()):
    """Name constraints, of domains and networks."""
    sides = ([x509.IPAddress(ipaddress.ip_network(name)) if "/" in name else x509.DNSName(name) for name in side] for side in (permitted, excluded))
    return x509.NameConstraints(*(side or None for side in sides))


ROOT = Issued("root")
MIDDLE = Issued("platforms", ROOT)
OWN, SIBLING = Issued("cluster", MIDDLE), Issued("sibling", MIDDLE)
