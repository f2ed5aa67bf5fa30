# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ports that a firewall closes, beside those on which nobody listens.

What the kernel says where nftables drops, rejects or resets was seen with Linux 6.18; molecule/firewall has real firewalls.
"""

from __future__ import annotations

import errno
import socket
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import closed_ports


class Refused:
    """A connection that was refused, by a reset or by ICMP, whose message then lies in the socket's queue of errors."""

    def __init__(self, by_icmp: bool) -> None:
        self.by_icmp = by_icmp

    def recvmsg(self, *_arguments: int) -> tuple[bytes, list[Any], int, Any]:
        if not self.by_icmp:
            raise BlockingIOError(errno.EAGAIN, "Resource temporarily unavailable")
        return b"", [], 0, None


@pytest.mark.parametrize(
    ("error", "by_icmp", "reason"),
    [
        (0, False, ""),
        (errno.ECONNREFUSED, False, ""),
        (errno.ECONNREFUSED, True, "refused by a firewall"),
        (errno.EHOSTUNREACH, True, "No route to host"),
    ],
)
def test_what_an_error_means(error: int, by_icmp: bool, reason: str) -> None:
    assert closed_ports._verdict(Refused(by_icmp), error) == reason  # type: ignore[arg-type]


def test_a_free_port_is_open() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_server(("127.0.0.1", 0)) as other:
        free = other.getsockname()[1]
        other.close()
        places = [("127.0.0.1", server.getsockname()[1]), ("127.0.0.1", free)]
        assert closed_ports.closed_ports(places, 5) == {}


def test_who_never_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(_place: closed_ports.Place) -> tuple[socket.socket, int]:
        # One that was never told to connect becomes ready for nothing but a hang-up, so another one stands for it.
        pair = socket.socketpair()
        pair[0].setblocking(False)
        try:
            while True:
                pair[0].send(bytes(65536))
        except BlockingIOError:
            kept.append(pair[1])
            return pair[0], errno.EINPROGRESS

    kept: list[socket.socket] = []
    monkeypatch.setattr(closed_ports, "_begin", silent)
    monkeypatch.setattr(closed_ports, "AT_ONCE", 2)
    places = [("192.0.2.1", port) for port in (1, 2, 3)]
    assert closed_ports.closed_ports([*places, places[0]], 0.05) == dict.fromkeys(places, "no answer")
