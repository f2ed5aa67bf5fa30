# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The IDs and expiry of OpenPGP public keys of version 4 (RFC 4880), since a node may have no gpg.

Signatures are not verified: the result decides when a key is fetched again, and the package manager decides whether to trust it.
"""

from __future__ import annotations

import base64
import hashlib
import math
import re
import textwrap
from collections.abc import Iterable, Iterator
from typing import NamedTuple

NEVER = math.inf
_ARMOR = re.compile(r"-----BEGIN PGP PUBLIC KEY BLOCK-----(.*?)-----END PGP PUBLIC KEY BLOCK-----", re.DOTALL)
# Packet tags (4.3), signature types (5.2.1) and subpacket types (5.2.3.1).
_SIGNATURE, _SECRET, _PRIMARY, _SUBKEY = 2, 5, 6, 14
_CERTIFICATIONS, _BINDING, _SUBKEY_REVOCATION = (0x10, 0x11, 0x12, 0x13), 0x18, 0x28
_CREATED, _LIFETIME, _ISSUER, _FLAGS, _ISSUER_FINGERPRINT = 2, 9, 16, 27, 33
_SIGNS = 0x02


class Key(NamedTuple):
    """A primary key with its subkeys."""

    ids: list[str]
    """The key IDs in lower case, the primary key's first."""
    expires: float
    """When it can sign no more, in seconds since the epoch, or NEVER."""


class _Part(NamedTuple):
    """A primary key or subkey, and the signatures that follow it."""

    body: bytes
    signatures: list[bytes]

    @property
    def key_id(self) -> bytes:
        """The end of the fingerprint (12.2)."""
        return hashlib.sha1(b"\x99" + len(self.body).to_bytes(2, "big") + self.body, usedforsecurity=False).digest()[-8:]


def _number(data: bytes) -> int:
    return int.from_bytes(data, "big")


def _cut(data: bytes, start: int, length: int) -> tuple[bytes, bytes]:
    if start + length > len(data):
        raise ValueError("truncated")
    return data[start:][:length], data[start:][length:]


def _counted(data: bytes) -> tuple[bytes, bytes]:
    """Split off what a length of one, two or five octets announces (4.2.2, 5.2.3.1)."""
    if data[0] < 192:
        return _cut(data, 1, data[0])
    return _cut(data, 2, ((data[0] - 192) << 8) + data[1] + 192) if data[0] < 255 else _cut(data, 5, _number(data[1:5]))


def _packets(data: bytes) -> Iterator[tuple[int, bytes]]:
    while data:
        header, data = data[0], data[1:]
        if not header & 0x80:
            raise ValueError("not a packet")
        if header & 0x40:
            body, data = _counted(data)
            yield header & 0x3F, body
        else:
            octets = 1 << (header & 3)
            body, data = _cut(data, octets, _number(data[:octets]))
            yield (header >> 2) & 0x0F, body


def _subpackets(area: bytes) -> dict[int, bytes]:
    found = {}
    while area:
        body, area = _counted(area)
        found[body[0] & 0x7F] = body[1:]
    return found


def _self_signature(part: _Part, issuer: bytes, kinds: tuple[int, ...]) -> dict[int, bytes] | None:
    """Return the subpackets of the newest one. A key's life is extended by a new signature, and other people's say nothing about it."""
    own = []
    for signature in part.signatures:
        if signature[0] == 4 and signature[1] in kinds:
            hashed, rest = _cut(signature, 6, _number(signature[4:6]))
            fields, unhashed = _subpackets(hashed), _subpackets(_cut(rest, 2, _number(rest[:2]))[0])
            if issuer in (unhashed.get(_ISSUER), fields.get(_ISSUER), fields.get(_ISSUER_FINGERPRINT, b"")[-8:]):
                own.append(fields)
    return max(own, key=lambda fields: fields.get(_CREATED, b""), default=None)


def _expiry(part: _Part, fields: dict[int, bytes]) -> float:
    lifetime = _number(fields.get(_LIFETIME, b""))
    return _number(part.body[1:5]) + lifetime if lifetime else NEVER


def _key(primary: _Part, *subkeys: _Part) -> Key:
    issuer = primary.key_id
    bound = [(part, _self_signature(part, issuer, (_BINDING,))) for part in subkeys if not _self_signature(part, issuer, (_SUBKEY_REVOCATION,))]
    # gpg signs with a subkey if there is one for it.
    signing = [_expiry(part, fields) for part, fields in bound if fields and _number(fields.get(_FLAGS, b"")[:1]) & _SIGNS]
    expires = _expiry(primary, _self_signature(primary, issuer, _CERTIFICATIONS) or {})
    return Key([part.key_id.hex() for part in (primary, *subkeys)], min(expires, max(signing, default=NEVER)))


def _blocks(text: str) -> Iterator[bytes]:
    for block in _ARMOR.findall(text):
        # Without the armor's headers and checksum.
        yield base64.b64decode("".join(line for line in map(str.strip, block.splitlines()) if ":" not in line and not re.fullmatch("=....", line)))


def read_keys(text: str) -> list[Key]:
    """Return the keys in ASCII-armored text; none if it is damaged."""
    found: list[list[_Part]] = []
    try:
        for block in _blocks(text):
            for tag, body in _packets(block):
                if tag == _PRIMARY:
                    found.append([])
                if tag in (_PRIMARY, _SUBKEY):
                    found[-1].append(_Part(body, []))
                elif tag == _SIGNATURE:
                    found[-1][-1].signatures.append(body)
        return [_key(*parts) for parts in found if parts[0].body[0] == 4]
    except (ValueError, IndexError, OverflowError):
        return []


def expiry(text: str) -> float | None:
    """Return when the last of the keys in a text expires; None if there is none."""
    return max((key.expires for key in read_keys(text)), default=None)


def _armored(data: bytes) -> str:
    """With the checksum (6.1), without which GnuPG 2.2 may miss the end."""
    checksum = 0xB704CE
    for octet in data:
        checksum ^= octet << 16
        for _bit in range(8):
            checksum = (checksum << 1) ^ (0x1864CFB if checksum & 0x800000 else 0)
    lines = [*textwrap.wrap(base64.b64encode(data).decode(), 64), "=" + base64.b64encode(checksum.to_bytes(3, "big")).decode()]
    return "\n".join(["-----BEGIN PGP PUBLIC KEY BLOCK-----", "", *lines, "-----END PGP PUBLIC KEY BLOCK-----", ""])


def _copies(text: str) -> dict[bytes, set[bytes]]:
    """Return the blocks of a text, each with its primary keys of any version; none if it is damaged."""
    try:
        return {block: {body for tag, body in _packets(block) if tag in (_PRIMARY, _SECRET)} for block in _blocks(text)}
    except (ValueError, IndexError, OverflowError):
        return {}


def with_copies(text: str, others: Iterable[str]) -> str:
    """Return a keyring for APT: the keys of a text, and what other texts have of the same keys, the longest valid first.

    An extension replaces a key's self-signature. gpgv reads the first copy alone, which must be valid today. sqv, which APT uses from Debian 13 on, merges
    all, and needs a self-signature that is older than the repository's signature.
    """
    copies = _copies(text)
    trusted = {key for keys in copies.values() for key in keys}
    further = [block for other in others for block, keys in _copies(other).items() if keys and keys <= trusted and block not in copies]
    if not further:
        return text
    return "".join(sorted(map(_armored, dict.fromkeys([*copies, *further])), key=lambda one: expiry(one) or 0, reverse=True))
