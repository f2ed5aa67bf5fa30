# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of restore across rotation."""

from __future__ import annotations

from datetime import timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from builders.restoration import NOW

PEM = serialization.Encoding.PEM


def ca(subject="ca", issuer="ca", days=100):
    key = ec.generate_private_key(ec.SECP256R1())
    names = [x509.Name.from_rfc4514_string(f"CN={name}") for name in (issuer, subject)]
    builder = x509.CertificateBuilder(*names, key.public_key(), 1, NOW - timedelta(days=100), NOW + timedelta(days=days))
    return builder.sign(key, hashes.SHA256()).public_bytes(PEM).decode()


def generation():
    public = ec.generate_private_key(ec.SECP256R1()).public_key().public_bytes(PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()
    return {"ca.crt": ca(), "etcd/ca.crt": ca(), "front-proxy-ca.crt": ca(), "sa.pub": public}


OLD, NEW = generation(), generation()
