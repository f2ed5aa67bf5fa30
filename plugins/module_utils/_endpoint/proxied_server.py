# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a server out of a HAProxy for a while, and put it back."""

from __future__ import annotations

import csv
import time
from typing import Callable, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem, retrying, wait_until

Ask = Callable[[str], str]
# HAProxy looks at its servers many times a second.
PAUSE = 0.1
# Seconds for which a HAProxy may be silent: it may just be starting after a boot, or reloading.
RELOADING = 30.0
LIVING = "living_api_servers"
SHOW_SERVERS = "show stat -1 4 -1"


class Server(NamedTuple):
    """A server in one backend of a HAProxy."""

    backend: str
    status: str
    sessions: int
    name: str = ""

    @property
    def drained(self) -> bool:
        """Whether it gets no new connections because somebody said so: whatever else it is, its weight is nothing."""
        return self.status.startswith(("DRAIN", "MAINT"))

    @property
    def up(self) -> bool:
        """Whether it gets new connections; a backend without checks has no opinion."""
        return self.status.startswith(("UP", "no check"))


def _rows(statistics: str) -> list[dict[str, str]]:
    return list(csv.DictReader(statistics.removeprefix("# ").splitlines()))


def replaceable(statistics: str) -> list[dict[str, str]]:
    """Return the servers that have another one in their backend. One that its owner has disabled, or given no weight, is neither drained nor enabled."""
    used = [row for row in _rows(statistics) if row.get("addr") and not row["status"].startswith("MAINT") and row.get("uweight") != "0"]
    return [row for row in used if any(other["pxname"] == row["pxname"] and other["addr"] != row["addr"] for other in used)]


def servers(statistics: str, name: str) -> list[Server]:
    """Return what C(show stat) says of the server of this name, or at this address and port, once for each backend that has it."""
    rows = [row for row in _rows(statistics) if row["svname"] == name] or [row for row in replaceable(statistics) if row["addr"] == name]
    return [Server(row["pxname"], row["status"], int(row["scur"] or 0), row["svname"]) for row in rows]


def patient(ask: Ask, sleep: Callable[[float], None] = time.sleep, clock: Callable[[], float] = time.monotonic) -> Ask:
    """Repeat a command while HAProxy does not answer. All commands of this file are safe to repeat."""

    def answered(command: str) -> str:
        answer = ask(command)
        if not answer and command.startswith("show "):
            raise ConnectionResetError("HAProxy closed the connection without an answer")
        return answer

    def passes(error: Exception) -> bool:
        return isinstance(error, OSError) and not isinstance(error, PermissionError)

    return lambda command: retrying(lambda: answered(command), passes, Deadline(RELOADING, clock), PAUSE, sleep)


def look(ask: Ask, name: str) -> list[Server]:
    """Ask HAProxy for the server; raise Refused when it does not answer."""
    try:
        return servers(ask(SHOW_SERVERS), name)
    except (OSError, KeyError, ValueError) as error:
        raise Refused(f"HAProxy does not report the state of {name}: {error}") from None


def tell(ask: Ask, command: str) -> None:
    """Give a command; HAProxy answers one that it obeys with an empty line."""
    try:
        answer = ask(command).strip()
    except OSError as error:
        raise Refused(f"`{command}`: {error}") from None
    if answer:
        raise Refused(f"`{command}`: {answer}")


def divert(ask: Ask, name: str) -> int:
    """Give the server no new connections; return how many it still has."""
    for server in look(ask, name):
        tell(ask, f"set server {server.backend}/{server.name} state drain")
    return sum(server.sessions for server in look(ask, name))


def drain(ask: Ask, name: str, patience: float, sleep: Callable[[float], None] = time.sleep, clock: Callable[[], float] = time.monotonic) -> int:
    """Give the server no new connections, wait that long for those that it has to end, and shut the others; return how many were shut."""
    divert(ask, name)
    wait_until(lambda: not any(server.sessions for server in look(ask, name)), Deadline(patience, clock), PAUSE, sleep)
    left = [server for server in look(ask, name) if server.sessions]
    for server in left:
        tell(ask, f"shutdown sessions server {server.backend}/{server.name}")
    return sum(server.sessions for server in left)


def put_back(ask: Ask, name: str, patience: float, sleep: Callable[[float], None] = time.sleep, clock: Callable[[], float] = time.monotonic) -> None:
    """Give the server connections again, and wait until HAProxy finds it well; raise Refused when that takes longer."""
    for server in look(ask, name):
        tell(ask, f"set server {server.backend}/{server.name} state ready")
    down = last_problem(lambda: [server for server in look(ask, name) if not server.up], Deadline(patience, clock), PAUSE, sleep)
    if not down:
        return
    # The other backends demand an answer within a fraction of a second, which a slow machine may never give. It gets connections when no server is quicker.
    if any(server.backend == LIVING and server.up for server in look(ask, name)):
        return
    said = ", ".join(f"{server.status} in {server.backend}" for server in down)
    raise Refused(f"after {patience:g} s HAProxy does not find {name} healthy: {said}. See `journalctl -u haproxy`, and /readyz of that API server")
