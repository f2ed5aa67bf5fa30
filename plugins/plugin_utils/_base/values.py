# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses, DNS names and releases in texts."""

from __future__ import annotations

import ipaddress
import re
from typing import Union

Address = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]

_LABEL = r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"
_DNS_NAME = re.compile(rf"{_LABEL}(\.{_LABEL})*")
# ASCII digits without leading zeros: `\d` takes the digits of every script.
_NUMBER = "(0|[1-9][0-9]*)"
_RELEASE = re.compile(rf"{_NUMBER}\.{_NUMBER}\.{_NUMBER}")


def as_address(text: str) -> Address | None:
    try:
        return ipaddress.ip_address(text)
    except ValueError:
        return None


def as_network(text: str, strict: bool = True) -> Network | None:
    """Unless strict, also the network that an address with a prefix length is in."""
    try:
        return ipaddress.ip_network(text, strict)
    except ValueError:
        return None


def contains(network: Network | None, other: Network) -> bool:
    """Whether there is a network, and the other one is a part of it."""
    return network is not None and network.version == other.version and other.subnet_of(network)  # type: ignore[arg-type]


def is_dns_name(text: str) -> bool:
    """Whether the text is a DNS-1123 subdomain, which names of nodes and endpoints must be."""
    return len(text) <= 253 and _DNS_NAME.fullmatch(text) is not None


def is_numeric_name(text: str) -> bool:
    """Whether a text would be read as an address, right or wrong: the last label of a name is not a number (RFC 1123, section 2.1)."""
    return re.fullmatch("[0-9]+|0x[0-9a-f]*", text.rpartition(".")[2]) is not None


def release(text: str) -> tuple[int, ...] | None:
    """`1.37.2` as (1, 37, 2); None when it is not three numbers."""
    match = _RELEASE.fullmatch(text)
    return tuple(int(part) for part in match.groups()) if match else None
