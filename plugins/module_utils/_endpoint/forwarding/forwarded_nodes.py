# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a node out of the forwarded ports of one proxy, and put it back. A port is named as in HAProxy, such as port_80."""

from __future__ import annotations

import csv
from typing import Callable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server import PAUSE, Ask, Server, tell

# Seconds for which another node may be down before this one counts as the last: the checks are quick to fail on a busy node.
RECOVERING = 5.0


def _is_healthy(server: Server) -> bool:
    """A drained server that fails its check is DOWN."""
    return server.up or server.status.startswith("DRAIN")


class Forwarder:
    """The HAProxy of the forwarded ports. A server in MAINT is the owner's, and is left alone."""

    def __init__(self, ask: Ask, sleep: Callable[[float], None] | None = None) -> None:
        self._ask, self._sleep = ask, sleep

    def _ports(self) -> dict[str, dict[str, Server]]:
        ports: dict[str, dict[str, Server]] = {}
        try:
            for row in csv.DictReader(self._ask("show stat -1 4 -1").removeprefix("# ").splitlines()):
                if row["pxname"].startswith("port_") and not row["status"].startswith("MAINT"):
                    ports.setdefault(row["pxname"], {})[row["svname"]] = Server(row["pxname"], row["status"], int(row["scur"] or 0))
        except (OSError, KeyError, ValueError) as error:
            raise Refused(f"the forwarder does not report its nodes: {error}. See `systemctl status quorum-forwarder`") from None
        return ports

    def servers(self, name: str) -> list[Server]:
        """Return the node, once for each port that has it."""
        return [nodes[name] for nodes in self._ports().values() if name in nodes]

    def serving(self) -> dict[str, list[str]]:
        """Return the nodes that pass each port's check."""
        return {port: [name for name, server in nodes.items() if _is_healthy(server)] for port, nodes in self._ports().items()}

    def needing(self, name: str) -> list[str]:
        """Return the ports that send connections to this node alone."""
        return [port for port, nodes in self._ports().items() if [other for other, server in nodes.items() if server.up] == [name]]

    def drain(self, name: str, deadline: Deadline) -> tuple[int, list[str]]:
        """Return how many connections were closed at the deadline, and the ports that keep the node: it may serve through much of its visit."""
        kept = last_problem(lambda: self.needing(name), deadline.anew(RECOVERING), PAUSE, self._sleep)

        def leaving() -> list[Server]:
            return [server for server in self.servers(name) if server.backend not in kept]

        for server in leaving():
            tell(self._ask, f"set server {server.backend}/{name} state drain")
        wait_until(lambda: not any(server.sessions for server in leaving()), deadline.anew(), PAUSE, self._sleep)
        left = [server for server in leaving() if server.sessions]
        for server in left:
            tell(self._ask, f"shutdown sessions server {server.backend}/{name}")
        return sum(server.sessions for server in left), kept

    def put_back(self, name: str, before: Mapping[str, list[str]], deadline: Deadline) -> None:
        """Wait until it serves the ports that it served before. Another node may do so in its place, since an evicted pod does not return."""

        def lacking() -> list[str]:
            return [port for port, now in self.serving().items() if name in before.get(port, ()) and name not in now and len(now) < len(before[port])]

        for server in self.servers(name):
            tell(self._ask, f"set server {server.backend}/{name} state ready")
        if ports := last_problem(lacking, deadline, PAUSE, self._sleep):
            raise Refused(
                f"{name} passed the forwarder's check of {', '.join(ports)} before its maintenance, and now fails it. See the pods behind that port, and "
                "`journalctl -u quorum-forwarder` on a proxy. Correct that first: a repeated run continues with the nodes that still serve"
            )
