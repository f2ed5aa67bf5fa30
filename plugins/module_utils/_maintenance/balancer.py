# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a control plane out of a load balancer that asks its health reporter, and watches the load balancer follow.

A quiet cluster makes no connections, and a client's address does not tell which way it came. So a watching host connects through the load balancer itself,
and tells the API servers apart by their certificates. If it cannot see what the load balancer does, it waits for as long as that may take.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable, Iterable, NamedTuple, Optional, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, request, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.health_requests import is_reporter_asked
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_HEALTH
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import shown_certificate

# While it exists, the health reporter of the role haproxy says that the API server is not ready. It names who has set it; that of the renewal timer is empty.
OUT_OF_SERVICE = "run/quorum-renewal/out-of-service"
# Connections to each address in one round.
CONNECTIONS = 8
# The caller is asked in every so many rounds whether the server has become the last one.
ASKING = 10
# Seconds: between rounds, for one connection, and for the reporter's answer.
PAUSE, ANSWER, REPORT = 0.5, 2.0, 5.0
# The least number of seconds without a connection to the server, and those without any answer after which it is taken to be the only one.
QUIET, OUTAGE = 10.0, 5.0
# How a watch ends.
FOLLOWED, IGNORED, UNSEEN, NEEDED = "followed", "ignored", "unseen", "needed"

Shown = Optional[bytes]
"""The certificate that a connection was shown; None: no answer."""
TIMED_OUT = b"timed out"


class Balancer(NamedTuple):
    """Somebody else's load balancer."""

    host: str
    """Its address or name."""
    port: int
    wait: float
    """Seconds that it may take to follow a health check."""
    addresses: Sequence[str] = ()
    """In place of those to which `host` resolves here."""
    observed: bool = False
    """The owner has not said that it asks the health reporter."""

    def asks(self, root: Path) -> bool:
        """Tell whether it is worth waiting for on this host, now."""
        return not self.observed or is_reporter_asked(root)


class Result(NamedTuple):
    """How a watch has ended, and after how many seconds the load balancer had followed."""

    outcome: str
    seconds: float


class Sightings:
    """What the connections of one host tell about one server. Times are seconds since its health check changed."""

    def __init__(self, target: Shown, own: Shown, began: float = 0.0, end: float = 0.0) -> None:
        """`own` is the certificate of the watching host, if that is a backend. `end` is when the load balancer must have followed."""
        self._target, self._own, self._began, self._end = target, own, began, end
        self._servers: dict[str, set[bytes]] = {}
        self._answering: set[str] = set()
        self._met: dict[str, float] = {}
        self._served = began

    def note(self, answers: Iterable[tuple[str, Shown]], now: float) -> None:
        """Take in a round. Without hairpin support, a backend's connection to itself times out."""
        for address, shown in answers:
            if shown not in (None, TIMED_OUT):
                self._answering.add(address)
            if server := self._own if shown == TIMED_OUT else shown:
                self._servers.setdefault(address, set()).add(server)
                self._served = now
                if server == self._target:
                    self._met[address] = now

    @property
    def last_met(self) -> float | None:
        """When a connection last went to the server. An address at which nothing has ever answered says nothing."""
        return max((when for address, when in self._met.items() if address in self._answering), default=None)

    @property
    def is_telling(self) -> bool:
        """Whether every address spreads this host's connections. With affinity, within one zone, or on a backend at GCP, all go to the same server."""
        return bool(self._target and self._answering) and all(len(self._servers[address]) > 1 for address in self._answering)

    def leaving(self, now: float, is_over: bool) -> str:
        """Return the outcome, or nothing to go on. A load balancer is many machines, so others get as long again as this host's path has taken."""
        last = self.last_met or self._began
        # A backend may have no way to the load balancer.
        if (self._servers or not self._own) and now - self._served >= OUTAGE:
            return NEEDED
        if self.is_telling and now - last >= (QUIET if is_over else max(QUIET, last)):
            return FOLLOWED
        if self.is_telling and self.last_met is not None:
            # It may have followed just in time, which shows only after some quiet seconds.
            return IGNORED if is_over and last >= self._end else ""
        return UNSEEN if is_over else ""

    def returning(self, _now: float, is_over: bool) -> str:
        """The same for the way back. That a backend meets only itself proves nothing."""
        if self.last_met is not None and (self.is_telling or self._own != self._target):
            return FOLLOWED
        return "" if not is_over else IGNORED if self.is_telling else UNSEEN


def _shown(address: str, port: int, context: ssl.SSLContext, timeout: float = ANSWER) -> Shown:
    try:
        return shown_certificate(address, port, context, timeout)
    except (socket.timeout, TimeoutError):
        return TIMED_OUT
    except OSError:
        return None


def _certificate(server: ApiServer | None, context: ssl.SSLContext) -> Shown:
    shown = _shown(server.address, server.port, context, 5 * ANSWER) if server else None
    return None if shown == TIMED_OUT else shown


def _addresses(balancer: Balancer) -> list[str]:
    with contextlib.suppress(OSError):
        return sorted({str(found[4][0]) for found in socket.getaddrinfo(balancer.host, balancer.port, type=socket.SOCK_STREAM)})
    return []


def watch(balancer: Balancer, target: ApiServer, own: ApiServer | None, leaving: bool, late: float = 0.0, is_needed: Callable[[], bool] = bool) -> Result:
    """Wait until the load balancer has left the target, or uses it again.

    `own` is the server on this host, if there is one. `late`: the seconds since the health check has changed; they do not shorten the wait.
    """
    deadline, context = Deadline(balancer.wait + (QUIET if leaving else 0)), unverified()
    sightings = Sightings(_certificate(target, context), _certificate(own, context), late, end := late + balancer.wait)
    judge = sightings.leaving if leaving else sightings.returning
    each = list(balancer.addresses or _addresses(balancer)) * CONNECTIONS
    with ThreadPoolExecutor(len(each) or 1) as side_by_side:
        for number in attempts(deadline, PAUSE):
            shown = list(side_by_side.map(lambda address: _shown(address, balancer.port, context), each))
            now = late + deadline.seconds - deadline.left
            sightings.note(zip(each, shown), now)
            if outcome := NEEDED if number % ASKING == 0 and is_needed() else judge(now, now >= end or not deadline.left):
                break
    return Result(outcome or judge(now, True), round((sightings.last_met or late) if outcome == FOLLOWED else now, 1))


def describe(result: Result, name: str, leaving: bool) -> str:
    """Say how a watch has ended, and what to do."""
    seconds = f"{result.seconds:.0f} s"
    check, slow = f"Its health check must reach port {API_HEALTH} by HTTP, with the path /", "If it is only slow, raise cluster_balancer_wait"
    return {
        FOLLOWED: f"The load balancer {'has left' if leaving else 'uses'} {name} after {seconds}",
        IGNORED: f"The load balancer {'still sends' if leaving else 'sends no'} connections to {name} after {seconds}. {check}. {slow}",
        UNSEEN: f"Waited {seconds} for the load balancer, because this host cannot see where it sends connections. {check}",
        NEEDED: f"The load balancer has no healthy control plane besides {name}. Check its targets",
    }[result.outcome]


def report_of(address: str) -> int | None:
    """Return the status with which a host's health reporter answers, or None."""
    with contextlib.suppress(*FAILURES):
        return request(address, API_HEALTH, "/", None, REPORT).status
    return None


def mark(root: Path, address: str, owner: str) -> None:
    """Let the health reporter say that the API server is out of service, until the mark is cleared or the host reboots."""
    path = root / OUT_OF_SERVICE
    path.parent.mkdir(parents=True, exist_ok=True)
    # The reporter is not root, whatever the umask.
    path.parent.chmod(0o755)
    step_records.mark(path, owner)
    if not wait_until(lambda: report_of(address) not in (None, 200), Deadline(REPORT), 0.1):
        step_records.clear(path)
        raise Refused(f"no health reporter answers at port {API_HEALTH} of {address}: run quorum.kubeadm.site, which installs and starts it")


def close_connections(server: ApiServer, run: Runner) -> int:
    """Reset the connections of other hosts to this host's API server, and return their number.

    A load balancer leaves them open, and their requests would wait or fail while the local etcd member restarts.
    """
    others = " and ".join(f"not dst [{address}]" if ":" in address else f"not dst {address}" for address in (server.address, "127.0.0.1", "::1"))
    killed = run(["ss", "--kill", "--tcp", "--numeric", "--no-header", "state", "established", f"sport = :{server.port} and {others}"])
    return len(killed.stdout.splitlines())


def leave(root: Path, balancer: Balancer, server: ApiServer, owner: str, is_needed: Callable[[], bool] = bool) -> str:
    """Both steps, for a service that has no other host to watch from. Return what has happened; the last healthy control plane stays in service."""
    try:
        mark(root, server.address, owner)
    except Refused as error:
        return f"Cannot leave the load balancer: {error}"
    result = watch(balancer, server, server, True, is_needed=is_needed)
    if result.outcome == NEEDED:
        step_records.clear(root / OUT_OF_SERVICE)
    return describe(result, "this host", True)
