# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP servers that accept connections only from given networks, and the forwarding of ports to the loopback address."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import logging
import select
import socket
import socketserver
import threading
from pathlib import Path
from typing import Any, Callable, Collection, Sequence, Union

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import listening_on

Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]
# On each port.
MAX_CONNECTIONS = 32
# Seconds after which a silent connection is closed. Prometheus keeps one between scrapes.
IDLE = 120


class Listener(socketserver.ThreadingTCPServer):
    """Serves in a thread of its own from its creation until `stop`."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, address: str, port: int, networks: Sequence[Network], handler: Callable[..., Any]) -> None:
        self.address_family = socket.AF_INET6 if ":" in address else socket.AF_INET
        self._networks, self._free = networks, threading.BoundedSemaphore(MAX_CONNECTIONS)
        self._refused: set[str] = set()
        super().__init__((address, port), handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def verify_request(self, request: Any, client_address: Any) -> bool:
        client = ipaddress.ip_address(client_address[0])
        if any(client in network for network in self._networks):
            return self._free.acquire(blocking=False)
        # The first few tell from which address a Prometheus arrives; a scan must not fill the journal.
        if str(client) not in self._refused and len(self._refused) < 10:
            self._refused.add(str(client))
            logging.warning("port %s: refused %s, which is not in the allowed networks", self.socket.getsockname()[1], client)
        return False

    def finish_request(self, request: Any, client_address: Any) -> None:
        try:
            with contextlib.suppress(OSError):
                request.settimeout(IDLE)
                super().finish_request(request, client_address)
        finally:
            self._free.release()

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


def _forward(target: tuple[str, int], client: socket.socket, *_unused: object) -> None:
    with socket.create_connection(target, IDLE) as server:
        other = {client: server, server: client}
        while server in other and (readable := select.select(list(other), [], [], IDLE)[0]):
            for source in readable:
                if data := source.recv(65536):
                    other[source].sendall(data)
                else:
                    other.pop(source).shutdown(socket.SHUT_WR)


def on_loopback(ports: Collection[int], root: Path = Path("/")) -> set[tuple[str, int]]:
    """Return the loopback addresses at which something listens on these ports."""
    return {(one["address"], one["port"]) for one in listening_on(ports, root) if one["address"] in ("127.0.0.1", "::1")}


class Forwarding:
    """Holds a port only while its component listens on the loopback address.

    Otherwise kubeadm's preflight checks would find the port in use, and a component that is told to listen on all addresses could not start.
    """

    def __init__(self, address: str, networks: Sequence[Network]) -> None:
        self._address, self._networks = address, networks
        self._listeners: dict[tuple[str, int], Listener] = {}

    def follow(self, targets: set[tuple[str, int]]) -> None:
        for target in set(self._listeners) - targets:
            self._listeners.pop(target).stop()
        for target in targets - set(self._listeners):
            # The component may listen on the host's address as well.
            with contextlib.suppress(OSError):
                self._listeners[target] = Listener(self._address, target[1], self._networks, functools.partial(_forward, target))
