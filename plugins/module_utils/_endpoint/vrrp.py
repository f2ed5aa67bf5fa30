# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the active router says of itself to the others: an advertisement of VRRP version 3 (RFC 5798, section 5)."""

from __future__ import annotations

import ipaddress
import select
import socket
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline

PROTOCOL = 112
VERSION_AND_TYPE = 0x31


class Advertisement(TypedDict):
    """Who is the active router, by its own word, and with which priority."""

    address: str
    priority: int


def priority(packet: bytes, router_id: int) -> int | None:
    """Return the priority in an advertisement for a virtual router; None of anything else."""
    return packet[2] if len(packet) >= 8 and packet[0] == VERSION_AND_TYPE and packet[1] == router_id else None


def hear(router_id: int, virtual_address: str, patience: float) -> Advertisement | None:
    """Return the next advertisement for a virtual router that comes within that many seconds; None without one, as on the active router itself."""
    ipv4 = ipaddress.ip_address(virtual_address).version == 4
    deadline = Deadline(patience)
    with socket.socket(socket.AF_INET if ipv4 else socket.AF_INET6, socket.SOCK_RAW, PROTOCOL) as listener:
        while select.select([listener], [], [], deadline.left)[0]:
            packet, sender = listener.recvfrom(1500)
            # Only of IPv4 the kernel hands out the header too (raw(7)).
            said = priority(packet[4 * (packet[0] & 0x0F) :] if ipv4 else packet, router_id)
            if said is not None:
                return Advertisement(address=str(sender[0]).partition("%")[0], priority=said)
    return None
