# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
"""Check this host's API server and etcd member over kept connections, and report the result to any number of proxies.

usage: api-health ADDRESS PORT API_PORT ETCD_PORT INTERVAL_MS TIMEOUT_MS CA_FILE [CLIENT_CERTIFICATE_FILE]

The report is plain HTTP on ADDRESS:PORT. The reason phrase of the status line says why, and HAProxy shows it.

/          200 if the API server is ready and neither it nor etcd is later than TIMEOUT_MS
/usable    200 if it answers, however slowly, also while it shuts down
/living    the same, whatever the state of etcd

Other answers: 500, the server reports a fault that overload does not explain; 504, it is late; 410 (for /), its etcd has stopped; 503, anything else.

To wake up costs more processor time than to work, so everything happens in one round each INTERVAL_MS, which is less than TIMEOUT_MS: the answer to a
request is read in the round after it. While all is well, a request for / waits for the next round, so a proxy asks half as often as it would otherwise.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import pwd
import re
import select
import socket
import ssl
import sys
import time
from typing import Callable, Generator, Iterator, NamedTuple, TypeVar

Result = TypeVar("Result")

# Seconds without an answer after which a server is not usable.
SILENT = 2.5
# The same for not living, and the time after which a request is repeated on a new connection.
ABANDONED = 10.0
# Seconds for which a closed port of etcd counts. By then the API server reports it itself, and etcd may have its metrics on another address.
ETCD_CLOSED = 5.0
# Seconds without any answer after which etcd has stopped. The API server's own check of etcd fails then, and so does the member's place in elections.
ETCD_SILENT = 2.0
# etcd is asked in every so many rounds. An election, which writes wait for anyway, takes longer.
ETCD_ROUNDS = 3
# informer-sync is a third of what /readyz costs, and fails only while the API server starts. etcd-readiness asks the same as etcd.
AFTER_START = "?exclude=informer-sync&exclude=etcd"
# etcd answers an unknown path with 404 while it waits for its disk. Its health checks and metrics need a lock that it holds while it compacts.
PING = "/ping"
BACKLOG = 4096
# Further requests get the last result: select() takes no file descriptor above 1023.
HELD = 900
ETCD_CHECKS = frozenset({"etcd", "etcd-readiness"})


class Report(NamedTuple):
    """An HTTP status line."""

    status: int
    reason: str


OK = Report(200, "OK")
WITHOUT_ETCD = Report(410, "etcd has stopped")


class Answer(NamedTuple):
    """The last result of a check."""

    status: int = 0
    """0: there was no answer, and `error` says why."""
    body: bytes = b""
    error: str = "not checked yet"
    age: float = 0
    """Seconds since the last answer, if there was none."""

    @property
    def failed(self) -> frozenset[str]:
        """The checks of /readyz that failed."""
        return frozenset(re.findall(r"^\[-\]([\w/.-]+) failed", self.body.decode("ascii", "replace"), re.MULTILINE) if self.status != 200 else ())


class State(NamedTuple):
    """What is known of a server."""

    answer: Answer
    waiting: float
    """Seconds for which a request has been unanswered."""


def _report(api: State, patience: float, ignored: frozenset[str]) -> Report:
    answer = api.answer
    if api.waiting > patience:
        return Report(504, "the API server is late")
    if not answer.status:
        return Report(503, f"the API server: {answer.error}")
    if answer.status == 200 or (answer.failed and answer.failed <= ignored):
        return OK
    if answer.failed:
        return Report(500, f"not ready: {', '.join(sorted(answer.failed - ignored))}"[:100])
    return Report(503, f"the API server answers {answer.status}")


def ready(api: State, etcd: State, timeout: float) -> Report:
    """Return whether new connections should go to the API server. It accepts writes for three seconds after its etcd has gone."""
    if etcd.waiting > timeout:
        return Report(503, "etcd is late")
    if etcd.answer.status != 200 and etcd.answer.age < ETCD_CLOSED:
        return Report(503, "etcd is down")
    return _report(api, timeout, frozenset())


def etcd_has_stopped(api: State, etcd: State, ping: State, timeout: float) -> bool:
    """Return whether etcd is frozen or gone. `ping` is sent once etcd is late."""
    silent = etcd.waiting > ETCD_SILENT and ping.waiting > ETCD_SILENT - 0.5
    gone = ETCD_SILENT < etcd.answer.age < ETCD_CLOSED and _report(api, timeout, frozenset()) != OK
    return silent or gone


def usable(api: State, etcd_has_leader: bool) -> Report:
    """Return whether clients may stay on the API server. Its own check of etcd also times out when it or the disk is only slow, so etcd is asked."""
    # Without etcd, /readyz takes up to four seconds.
    if not etcd_has_leader and (api.waiting > SILENT or api.answer.failed & ETCD_CHECKS):
        return Report(500, "etcd has stopped or has no leader")
    return _report(api, SILENT, ETCD_CHECKS | {"shutdown"})


def living(api: State) -> Report:
    """Return whether the API server answers what needs no etcd."""
    return _report(api, ABANDONED, ETCD_CHECKS | {"shutdown"})


def has_leader(metrics: State, ping: State) -> bool:
    """Return whether etcd answers and knew a leader when it last said; true while it is not asked."""
    return ping.waiting <= SILENT and (metrics.answer == Answer() or b"\netcd_server_has_leader 1\n" in metrics.answer.body)


def is_complete(received: bytes) -> bool:
    """Return whether an HTTP answer is whole. One without a length ends with its connection."""
    head, blank, body = received.partition(b"\r\n\r\n")
    length = re.search(rb"(?i)\ncontent-length: *(\d+)", head)
    return bool(blank and length and len(body) >= int(length[1]))


def when_readable(call: Callable[[], Result]) -> Generator[None, None, Result]:
    """Repeat a call on a socket that does not block, and yield whenever it has to wait."""
    while True:
        try:
            return call()
        except (ssl.SSLWantReadError, BlockingIOError):
            yield


class Check:
    """Asks a server on this host for one path, one request at a time: a slow server is asked less often. It never blocks."""

    def __init__(self, address: tuple[str, int], path: str, context: ssl.SSLContext | None = None, once_ready: str = "") -> None:
        """`once_ready` is added to the path as long as the server answers 200 on the same connection."""
        self._path, self._once_ready, self._query = path, once_ready, ""
        self._address, self._context = address, context
        self._socket: socket.socket | None = None
        self._steps: Iterator[None] | None = None
        self._answer = Answer()
        self._answered = self._asked = self._tried = time.monotonic()

    @property
    def is_asking(self) -> bool:
        """Whether a request is under way."""
        return self._steps is not None

    def fileno(self) -> int:
        """What to wait for meanwhile."""
        return self._socket.fileno() if self._socket else -1

    def state(self) -> State:
        """Return what is known now."""
        return State(self._answer, time.monotonic() - self._asked if self.is_asking else 0.0)

    def forget(self) -> None:
        """Drop the request and the last result."""
        self._close()
        self._steps, self._answer = None, Answer()

    def ask(self) -> None:
        """Begin a request unless one is under way. One that is unanswered for long is repeated on a new connection, and goes on being late."""
        now = time.monotonic()
        if not self.is_asking:
            self._asked = now
        elif now - self._tried > ABANDONED:
            self._close()
        else:
            return
        self._tried, self._steps = now, self._exchange()
        self.advance()

    def advance(self) -> None:
        """Go on with the request as far as is possible without waiting."""
        try:
            next(self._steps or iter(()))
            return
        except StopIteration:
            self._answered = time.monotonic()
        except (OSError, ValueError, IndexError) as error:
            self._close()
            self._answer = Answer(error=str(getattr(error, "strerror", None) or error)[:80], age=time.monotonic() - self._answered)
        self._steps = None

    def _exchange(self) -> Iterator[None]:
        if self._socket is None:
            self._socket = socket.create_connection(self._address, timeout=0.1)
            self._socket.setblocking(False)
            if self._context:
                self._socket = secured = self._context.wrap_socket(self._socket, server_hostname="kubernetes", do_handshake_on_connect=False)
                yield from when_readable(secured.do_handshake)
        connection, received = self._socket, b""
        # HTTP/1.0 is never answered in chunks.
        connection.send(f"GET {self._path}{self._query} HTTP/1.0\r\nConnection: keep-alive\r\n\r\n".encode())
        yield
        while not is_complete(received):
            part = yield from when_readable(lambda: connection.recv(65536))
            if not part:
                break
            received += part
        head, _blank, body = received.partition(b"\r\n\r\n")
        if not head:
            raise ConnectionError("closed the connection")
        self._answer = Answer(int(head.split()[1]), body, "")
        self._query = self._once_ready if self._answer.status == 200 else ""
        if b"keep-alive" not in head.lower():
            self._close()

    def _close(self) -> None:
        if self._socket:
            self._socket.close()
        self._socket, self._query = None, ""


def reply(client: socket.socket, report: Report) -> None:
    """Answer a proxy, and close its connection."""
    with client, contextlib.suppress(OSError):
        client.send(f"HTTP/1.0 {report.status} {' '.join(report.reason.split())}\r\nContent-Length: 0\r\n\r\n".encode("ascii", "replace"), socket.MSG_DONTWAIT)


class Health:
    """The checks of this host, and the answers to proxies."""

    def __init__(self, listener: socket.socket, api: Check, etcd: Check, metrics: Check, ping: Check, timeout: float) -> None:
        self._listener, self._api, self._etcd, self._metrics, self._ping, self._timeout = listener, api, etcd, metrics, ping, timeout
        self._held: list[socket.socket] = []
        self._knows_etcd = False
        self._last = OK

    def round(self, with_etcd: bool) -> None:
        """Read the answers to the last round's requests, answer the proxies that have asked since, and send new requests."""
        self._wait()
        etcd = self._etcd.state()
        self._knows_etcd = self._knows_etcd or etcd.answer.status != 0
        self._last = self._report(b"/")
        while self._held:
            reply(self._held.pop(), self._last)
        self._api.ask()
        # etcd's metrics are large, and matter only while it is in doubt. A port that has never answered is no doubt: it may be on another address.
        if not (etcd.waiting > self._timeout or (self._knows_etcd and self._api.state().answer.failed & ETCD_CHECKS)):
            self._metrics.forget()
            self._ping.forget()
        else:
            self._ping.ask()
            if with_etcd:
                self._metrics.ask()
        if with_etcd:
            self._etcd.ask()

    def pause(self, seconds: float) -> None:
        """Wait for the next round. A fault is reported at once: HAProxy also hides the last HTTP status from its watcher while a check is under way."""
        if self._last == OK:
            time.sleep(seconds)
            return
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0 and select.select([self._listener], [], [], left)[0]:
            self._accept()

    def _wait(self) -> None:
        """Wait until the API server and etcd have answered or are late. Answers that come later are read in a later round."""
        left = 0.0
        while True:
            asking = [check for check in (self._api, self._etcd, self._metrics, self._ping) if check.is_asking]
            readable = select.select([self._listener.fileno(), *(check.fileno() for check in asking)], [], [], left)[0]
            for check in asking:
                if check.fileno() in readable:
                    check.advance()
            if self._listener.fileno() in readable:
                self._accept()
            left = max((self._timeout - check.state().waiting for check in (self._api, self._etcd) if check.is_asking), default=0.0)
            if left <= 0:
                return

    def _accept(self) -> None:
        """Take the requests that wait; the kernel hands a connection over only when its request has arrived."""
        for _request in range(BACKLOG):
            try:
                client, _peer = self._listener.accept()
            except OSError:
                return
            try:
                path = client.recv(1024, socket.MSG_DONTWAIT).split()[1]
            except (OSError, IndexError):
                client.close()
                continue
            if path != b"/":
                reply(client, self._report(path))
            elif self._last == OK and len(self._held) < HELD:
                self._held.append(client)
            else:
                reply(client, self._last)

    def _report(self, path: bytes) -> Report:
        api = self._api.state()
        if path == b"/":
            etcd = self._etcd.state()
            stopped = self._knows_etcd and etcd_has_stopped(api, etcd, self._ping.state(), self._timeout)
            return WITHOUT_ETCD if stopped else ready(api, etcd, self._timeout)
        if path == b"/usable":
            return usable(api, has_leader(self._metrics.state(), self._ping.state()))
        return living(api) if path == b"/living" else Report(404, "Not Found")


def listen(address: str, port: int) -> socket.socket:
    """Return the listening socket. It shares the port with a HAProxy that still has a configuration in which it reported on etcd itself."""
    listener = socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET, backlog=BACKLOG, reuse_port=True)
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 5)
    listener.setblocking(False)
    return listener


def loopback(address: str) -> str:
    """Return where kubeadm lets etcd serve its metrics on a host with this address."""
    return "::1" if ":" in address else "127.0.0.1"


def main(address: str, port: str, api_port: str, etcd_port: str, interval: str, timeout: str, ca_file: str, certificate_file: str = "") -> None:
    """Check and report for ever."""
    context = ssl.create_default_context(cafile=ca_file)
    # kubeadm's certificates lack extensions that Python 3.13 requires by default.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if certificate_file:
        context.load_cert_chain(certificate_file)
    listener = listen(address, int(port))
    nobody = pwd.getpwnam("nobody")
    os.setgroups([])
    os.setgid(nobody.pw_gid)
    os.setuid(nobody.pw_uid)
    api, etcd = Check((address, int(api_port)), "/readyz", context, AFTER_START), (loopback(address), int(etcd_port))
    health = Health(listener, api, Check(etcd, "/livez"), Check(etcd, "/metrics"), Check(etcd, PING), int(timeout) / 1000)
    for number in itertools.count():
        health.round(with_etcd=number % ETCD_ROUNDS == 0)
        health.pause(int(interval) / 1000)


if __name__ == "__main__":
    main(*sys.argv[1:])
