# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask a network segment whether somebody has an address, as a host does before it takes one: no neighbour notes who asked."""

from __future__ import annotations

import ipaddress
import select
import socket
import struct
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline

ETH_P_ARP, ETH_P_IPV6 = 0x0806, 0x86DD
ICMPV6, NEIGHBOUR_SOLICITATION, NEIGHBOUR_ADVERTISEMENT = 58, 135, 136


def _checksum(data: bytes) -> int:
    """RFC 1071."""
    total: int = sum(struct.unpack(f"!{len(data) // 2}H", data))
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    return ~total & 0xFFFF


def arp_probe(mac: bytes, address: ipaddress.IPv4Address) -> bytes:
    """Return an ARP probe (RFC 5227, section 2.1.1): a request whose sender has no address yet."""
    return b"\xff" * 6 + mac + struct.pack("!HHHBBH", ETH_P_ARP, 1, 0x0800, 6, 4, 1) + mac + bytes(4) + bytes(6) + address.packed


def solicitation(mac: bytes, address: ipaddress.IPv6Address) -> bytes:
    """Return the neighbour solicitation of duplicate address detection (RFC 4862, section 5.4.2)."""
    source, target = bytes(16), ipaddress.IPv6Address("ff02::1:ff00:0").packed[:13] + address.packed[13:]
    body = struct.pack("!BBHI", NEIGHBOUR_SOLICITATION, 0, 0, 0) + address.packed
    total = _checksum(source + target + struct.pack("!II", len(body), ICMPV6) + body)
    body = body[:2] + struct.pack("!H", total) + body[4:]
    return b"\x33\x33" + target[12:] + mac + struct.pack("!HIHBB", ETH_P_IPV6, 6 << 28, len(body), ICMPV6, 255) + source + target + body


def answers(frame: bytes, address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> bool:
    """Tell whether a frame says that its sender has the address."""
    if address.version == 4:
        return frame[12:14] == ETH_P_ARP.to_bytes(2, "big") and frame[20:22] == b"\x00\x02" and frame[28:32] == address.packed
    return frame[12:14] == ETH_P_IPV6.to_bytes(2, "big") and frame[20] == ICMPV6 and frame[54] == NEIGHBOUR_ADVERTISEMENT and frame[62:78] == address.packed


def who_has(address: ipaddress.IPv4Address | ipaddress.IPv6Address, interface: str, patience: float, root: Path = Path("/")) -> str | None:
    """Return the hardware address of the neighbour that has an address; None when nobody answers within that many seconds, or none can be asked."""
    protocol = ETH_P_ARP if address.version == 4 else ETH_P_IPV6
    try:
        mac = bytes.fromhex((root / "sys/class/net" / interface / "address").read_text(encoding="ascii").strip().replace(":", ""))
        with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(protocol)) as segment:
            segment.bind((interface, protocol))
            segment.send(arp_probe(mac, address) if isinstance(address, ipaddress.IPv4Address) else solicitation(mac, address))
            deadline = Deadline(patience)
            while select.select([segment], [], [], deadline.left)[0]:
                frame = segment.recv(128)
                if len(frame) >= 42 and answers(frame, address):
                    return frame[6:12].hex(":")
    except (OSError, ValueError):  # no such interface, or one without Ethernet's addresses
        pass
    return None
