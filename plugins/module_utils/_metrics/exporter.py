# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service of the role metrics.

It has two processes. One reads certificates and asks daemons, as root. The other faces the network as nobody, and can only ask the first for the metrics.
"""

from __future__ import annotations

import contextlib
import ipaddress
import logging
import os
import pwd
import threading
import time
from http.server import BaseHTTPRequestHandler
from multiprocessing.connection import Connection, Pipe
from pathlib import Path
from typing import Any, Callable, NoReturn, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import COMPONENT_METRICS, METRICS
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import exposition
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.collectors import Collection
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.listeners import Forwarding, Listener, Network, on_loopback

# Seconds for which scrapes share one result, and between two looks at the components' ports.
INTERVAL = 1.0


def handler(metrics: Callable[[], bytes]) -> type[BaseHTTPRequestHandler]:
    lock = threading.Lock()

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            if self.path.partition("?")[0] != "/metrics":
                self.send_error(404, "Only /metrics is served")
                return
            with lock:
                body = metrics()
            self.send_response(200)
            self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *arguments: Any, **named: Any) -> None:
            """Scrapes are not logged."""

    return Handler


def _serve(address: str, networks: Sequence[Network], collector: Connection) -> NoReturn:
    def metrics() -> bytes:
        collector.send_bytes(b"")
        return collector.recv_bytes()

    nobody = pwd.getpwnam("nobody")
    os.setgroups([])
    os.setgid(nobody.pw_gid)
    os.setuid(nobody.pw_uid)
    try:
        Listener(address, METRICS, networks, handler(metrics))
    except OSError as error:
        raise SystemExit(f"cannot listen on {address}, port {METRICS}: {error.strerror}") from None
    forwarding = Forwarding(address, networks)
    while True:
        forwarding.follow(on_loopback(COMPONENT_METRICS.values()))
        time.sleep(INTERVAL)


def _collect(server: Connection) -> NoReturn:
    collection, body, expires = Collection(Path("/")), b"", 0.0
    with contextlib.suppress(EOFError):
        while True:
            server.recv_bytes(0)
            if time.monotonic() > expires:
                body, expires = exposition.text(collection.samples()).encode(), time.monotonic() + INTERVAL
            server.send_bytes(body)
    raise SystemExit("the serving process has ended")


def main(address: str, networks_file: str) -> None:
    logging.basicConfig(format="%(message)s")
    lines = Path(networks_file).read_text(encoding="utf-8").splitlines()
    networks = [ipaddress.ip_network(line) for line in lines if line and not line.startswith("#")]
    server, collector = Pipe()
    if os.fork():
        collector.close()
        _collect(server)
    server.close()
    _serve(address, networks, collector)
