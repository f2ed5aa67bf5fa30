# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host has an address, according to the neighbour table of the host on which drill_client runs."""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import struct
from typing import Iterator, Mapping, Optional


def neighbours(dump: bytes) -> Iterator[tuple[str, str]]:
    """The address and MAC address of each usable entry in the kernel's answer to RTM_GETNEIGH."""
    while len(dump) >= 16:
        length, kind = struct.unpack_from("=IH", dump)
        if length < 16:
            return
        message, dump = dump[16:length], dump[(length + 3) & ~3 :]
        if kind != 28 or len(message) < 12:  # RTM_NEWNEIGH
            continue
        (state,) = struct.unpack_from("=H", message, 8)
        values, rest = {}, message[12:]
        while len(rest) >= 4:
            size, attribute = struct.unpack_from("=HH", rest)
            if size < 4:
                break
            values[attribute], rest = rest[4:size], rest[(size + 3) & ~3 :]
        # Neither incomplete (1) nor failed (32); 1 is its address, 2 its MAC address.
        if not state & 0x21 and len(values.get(2, b"")) == 6 and len(values.get(1, b"")) in (4, 16):
            yield str(ipaddress.ip_address(values[1])), values[2].hex(":")


class Neighbourhood:
    """Who has an address, as far as this host's packets are concerned."""

    def __init__(self, address: str, hosts: Mapping[str, str]) -> None:
        """`hosts`: the name of the host that has each address."""
        self.address = str(ipaddress.ip_address(address))
        self._hosts = hosts
        self._names: dict[str, str] = {}
        self._family = self._family_of(self.address)
        # A datagram that nobody waits for makes the kernel look for its MAC address.
        for one in hosts:
            with contextlib.suppress(OSError), socket.socket(self._family_of(one), socket.SOCK_DGRAM) as datagram:
                datagram.sendto(b"", (one, 9))

    @staticmethod
    def _family_of(address: str) -> socket.AddressFamily:
        return socket.AF_INET6 if ":" in address else socket.AF_INET

    def dump(self) -> dict[str, str]:
        """The neighbour table of both families: the hosts may be known by addresses of the other one."""
        request = struct.pack("=IHHIIBBHiHBB", 28, 30, 0x301, 1, 0, int(socket.AF_UNSPEC), 0, 0, 0, 0, 0, 0)
        answer = b""
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, 0) as link:
            link.settimeout(0.2)
            link.sendall(request)
            ended = False
            while not ended:
                part = link.recv(65536)
                answer += part
                ended = _ends(part)
        return dict(neighbours(answer))

    def active_router(self) -> Optional[str]:
        """A host's name, a MAC address that belongs to none of them, or None."""
        with contextlib.suppress(OSError), socket.socket(self._family, socket.SOCK_DGRAM) as own:
            own.bind((self.address, 0))
            return "this node"
        try:
            table = self.dump()
        except OSError:
            return None
        self._names.update({table[address]: name for address, name in self._hosts.items() if address in table})
        mac = table.get(self.address)
        return None if mac is None else self._names.get(mac, mac)


def _ends(part: bytes) -> bool:
    """Whether a part of a dump has its last message (NLMSG_DONE) or an error."""
    while len(part) >= 16:
        length, kind = struct.unpack_from("=IH", part)
        if kind in (2, 3) or length < 16:
            return True
        part = part[(length + 3) & ~3 :]
    return False
