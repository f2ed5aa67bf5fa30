# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether VRRP packets pass between two hosts: one echoes them, and the other waits for the echo.

The packets have the router ID 0, which no virtual router has (RFC 5798, section 5.2.3), so a keepalived that receives one discards it.
"""

from __future__ import annotations

import ipaddress
import os
import select
import socket
from collections.abc import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.vrrp import PROTOCOL, VERSION_AND_TYPE

# Router ID 0, priority 1, no addresses, an interval of one second, no checksum.
HEADER = bytes([VERSION_AND_TYPE, 0, 1, 0, 0, 100, 0, 0])
REQUEST, REPLY = HEADER + b"quorum.kubeadm ?", HEADER + b"quorum.kubeadm !"
# Seconds between two requests, and for which the last peer may still repeat its own.
INTERVAL, LINGER = 0.2, 3.0


def open_socket(address: str) -> socket.socket:
    """Return a socket that sends from this address as keepalived does, and receives what is sent to it."""
    ipv4 = ipaddress.ip_address(address).version == 4
    raw = socket.socket(socket.AF_INET if ipv4 else socket.AF_INET6, socket.SOCK_RAW, PROTOCOL)
    raw.setsockopt(*((socket.IPPROTO_IP, socket.IP_TTL) if ipv4 else (socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS)), 255)
    raw.bind((address, 0))
    return raw


def _send(raw: socket.socket, packet: bytes, address: str) -> str:
    """Return why the packet did not leave; a filter on this host makes that EPERM."""
    try:
        raw.sendto(packet, (address, 0))
    except OSError as error:
        return f"cannot be sent: {error.strerror}"
    return ""


def _sender(raw: socket.socket, packet: bytes, until: Deadline) -> str | None:
    """Return who sends that packet next; None at the deadline."""
    while until.left and select.select([raw], [], [], until.left)[0]:
        received, sender = raw.recvfrom(1500)
        # With IPv4, the IP header comes first.
        if received.endswith(packet):
            return str(sender[0]).partition("%")[0]
    return None


def echo(raw: socket.socket, peers: Iterable[str], seconds: float) -> None:
    """Answer the requests of the peers until each has had an answer, for that many seconds at most."""
    known = set(peers)
    waiting, deadline = set(known), Deadline(seconds)
    while True:
        sender = _sender(raw, REQUEST, deadline)
        if sender is None:
            return
        if sender in known:
            _send(raw, REPLY, sender)
            waiting.discard(sender)
        if not waiting:
            deadline = Deadline(min(deadline.left, LINGER))


def echo_in_background(raw: socket.socket, peers: Iterable[str], seconds: float) -> None:
    """Echo in a process that outlives the module, so that the hosts need not run a task at the same time."""
    if os.fork():
        return
    try:
        os.setsid()
        # SSH and sudo wait for whoever has their pipes.
        null = os.open(os.devnull, os.O_RDWR)
        for descriptor in (0, 1, 2):
            os.dup2(null, descriptor)
        os.closerange(3, raw.fileno())
        os.closerange(raw.fileno() + 1, 1024)
        echo(raw, peers, seconds)
    finally:
        os._exit(0)


def unanswered(raw: socket.socket, peers: Iterable[str], seconds: float) -> dict[str, str]:
    """Return the peers whose echo does not come within that many seconds, each with the reason."""
    waiting, deadline = dict.fromkeys(peers, "no answer"), Deadline(seconds)
    while waiting and deadline.left:
        waiting = {peer: _send(raw, REQUEST, peer) or "no answer" for peer in waiting}
        again = Deadline(INTERVAL)
        while waiting and again.left:
            waiting.pop(_sender(raw, REPLY, again) or "", None)
    return waiting
