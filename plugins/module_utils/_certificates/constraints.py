# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The name constraints and extended key usages of certificates, as Go's crypto/x509 applies them."""

from __future__ import annotations

import ipaddress
from typing import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import _DNS_NAME, _IP_ADDRESS, _children, _extension, der_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import has_issuer, is_certificate, is_root, public_blocks

SERVER, CLIENT = "serverAuth", "clientAuth"
# Object identifiers in DER: RFC 5280, sections 4.2.1.10 and 4.2.1.12.
_NAME_CONSTRAINTS, _EXTENDED_KEY_USAGE = bytes.fromhex("0603551d1e"), bytes.fromhex("0603551d25")
_USAGES = {SERVER: bytes.fromhex("06082b06010505070301"), CLIENT: bytes.fromhex("06082b06010505070302")}
_ANY_USAGE = bytes.fromhex("0604551d2500")
_PERMITTED, _EXCLUDED = 0xA0, 0xA1


def certificates_in(pem: str) -> list[str]:
    """Return the certificates of a text that can be read."""
    return list(filter(is_certificate, public_blocks(pem)))


def with_issuers(authority: str, others: str) -> list[str]:
    """Return the first certificate of `authority`, followed by its issuers as far as either text has them."""
    chain, rest = certificates_in(authority)[:1], certificates_in(authority + others)
    while chain and not is_root(chain[-1]) and (found := [one for one in rest if one not in chain and has_issuer(chain[-1], one)]):
        chain.append(found[0])
    return chain


def _subtrees(authority: str, side: int, kind: int) -> list[bytes]:
    der = der_certificate(authority)
    subtrees = (subtree for part in _extension(der, _NAME_CONSTRAINTS) if part.tag == side for subtree in _children(der, part))
    return [der[base.content : base.end] for subtree in subtrees for base in list(_children(der, subtree))[:1] if base.tag == kind]


def _matches(name: str, authority: str, side: int) -> list[bool]:
    """For each constraint on the name's kind, tell whether it covers the name. IPv4 and IPv6 are one kind."""
    try:
        address = ipaddress.ip_address(name).packed
    except ValueError:
        domains = [domain.decode("ascii", "replace").lower() for domain in _subtrees(authority, side, _DNS_NAME)]
        return [_is_in_domain(name.lower(), domain, side) for domain in domains]
    size = len(address)
    return [
        len(network) == 2 * size and all((own ^ base) & mask == 0 for own, base, mask in zip(address, network, network[size:]))
        for network in _subtrees(authority, side, _IP_ADDRESS)
    ]


def _is_in_domain(name: str, domain: str, side: int) -> bool:
    """A leading dot leaves out the domain itself. A wildcard is also excluded if it could stand for an excluded name."""
    could_be = side == _EXCLUDED and name.startswith("*.") and name.partition(".")[2] == domain.partition(".")[2]
    return could_be or domain in ("", name) or name.endswith(f".{domain.lstrip('.')}")


def has_constraints(authority: str) -> bool:
    """Tell whether a CA has name constraints."""
    return bool(_extension(der_certificate(authority), _NAME_CONSTRAINTS))


def forbidden(authorities: Iterable[str], names: Iterable[str]) -> list[str]:
    """Return the DNS names and addresses that one of these CAs may not sign. Clients reject a certificate with one of them under all its names."""
    constrained = list(filter(has_constraints, authorities))
    return [
        name
        for name in dict.fromkeys(names)
        if any(any(_matches(name, one, _EXCLUDED)) or not any(_matches(name, one, _PERMITTED) or [True]) for one in constrained)
    ]


def lacking_usages(certificate: str, usages: Iterable[str]) -> list[str]:
    """Return those of the usages that a certificate does not allow. One without the extension allows all."""
    der = der_certificate(certificate)
    allowed = [der[one.start : one.end] for one in _extension(der, _EXTENDED_KEY_USAGE)]
    return [usage for usage in usages if allowed and _ANY_USAGE not in allowed and _USAGES[usage] not in allowed]
