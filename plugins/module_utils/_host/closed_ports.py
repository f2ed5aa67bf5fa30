# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell ports of other hosts that a firewall closes from ports on which nobody listens yet.

A host whose port is free answers with a reset. A firewall drops the packet, or answers by ICMP, which connect() reports with the same error as a reset where
it says "port unreachable"; the kernel keeps the ICMP message for who asks for it (IP_RECVERR in ip(7), for TCP that does not stand yet since Linux 5.10).
A firewall that itself sends resets cannot be told from a free port.
"""

from __future__ import annotations

import errno
import os
import select
import socket
from typing import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline

Place = tuple[str, int]
"""An address and a port."""

# They are missing in Python's socket; include/uapi/linux/in.h and in6.h.
IP_RECVERR, IPV6_RECVERR = 11, 25
# A process has at least 1024 files.
AT_ONCE = 500


def _by_icmp(connection: socket.socket) -> bool:
    """Tell whether a connection was refused by an ICMP message, and not by a reset."""
    try:
        connection.recvmsg(1, 512, socket.MSG_ERRQUEUE)
        return True
    except OSError:
        return False


def _verdict(connection: socket.socket, error: int) -> str:
    """Return why a port is closed by its connection's error; nothing where somebody has answered."""
    if error == 0 or (error == errno.ECONNREFUSED and not _by_icmp(connection)):
        return ""
    return "refused by a firewall" if error == errno.ECONNREFUSED else os.strerror(error)


def _begin(place: Place) -> tuple[socket.socket, int]:
    """Begin to connect."""
    is_ipv6 = ":" in place[0]
    connection = socket.socket(socket.AF_INET6 if is_ipv6 else socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    connection.setsockopt(*((socket.IPPROTO_IPV6, IPV6_RECVERR) if is_ipv6 else (socket.IPPROTO_IP, IP_RECVERR)), 1)
    return connection, connection.connect_ex(place)


def _closed(places: Iterable[Place], timeout: float) -> dict[Place, str]:
    closed: dict[Place, str] = {}
    waiting: dict[int, tuple[socket.socket, Place]] = {}
    poll = select.poll()
    for place in places:
        connection, error = _begin(place)
        if error == errno.EINPROGRESS:
            waiting[connection.fileno()] = (connection, place)
            poll.register(connection, select.POLLOUT)
            continue
        closed[place] = _verdict(connection, error)
        connection.close()
    deadline = Deadline(timeout)
    while waiting and deadline.left:
        for descriptor, _event in poll.poll(deadline.left * 1000):
            connection, place = waiting.pop(descriptor)
            poll.unregister(descriptor)
            closed[place] = _verdict(connection, connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
            connection.close()
    for connection, place in waiting.values():
        closed[place] = "no answer"
        connection.close()
    return {place: why for place, why in closed.items() if why}


def closed_ports(places: Iterable[Place], timeout: float) -> dict[Place, str]:
    """Return the places that do not answer within that many seconds, each with the reason. All are tried side by side."""
    every = list(dict.fromkeys(places))
    found: dict[Place, str] = {}
    for first in range(0, len(every), AT_ONCE):
        found.update(_closed(every[first : first + AT_ONCE], timeout))
    return found
