# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
"""Check this host's API server and etcd member over kept connections, and report the result to any number of proxies.

usage: api-health ADDRESS PORT API_PORT ETCD_PORT INTERVAL_MS TIMEOUT_MS CA_FILE [CLIENT_CERTIFICATE_FILE]

The report is plain HTTP on ADDRESS:PORT. The reason phrase of the status line says why, and HAProxy shows it.

/          200 if the API server is ready and neither it nor etcd is later than TIMEOUT_MS
/usable    200 if it answers, however slowly, also while it shuts down
/living    the same, whatever the state of etcd

Other answers: 500, the server reports a fault that overload does not explain; 504, it is late; 503, anything else.
"""

from __future__ import annotations

import contextlib
import http.client
import os
import pwd
import re
import socket
import ssl
import sys
import threading
import time
from typing import Callable, NamedTuple

# Seconds without an answer after which a server is not usable. /readyz itself waits two seconds for etcd.
SILENT = 2.5
# The same for not living, and the time after which a request is repeated on a new connection.
ABANDONED = 10.0
# Seconds for which a closed port of etcd counts. By then the API server reports it itself, and etcd may have its metrics on another address.
ETCD_CLOSED = 5.0
LEADER_PAUSE = 0.5
ETCD_CHECKS = frozenset({"etcd", "etcd-readiness"})


class Report(NamedTuple):
    """An HTTP status line."""

    status: int
    reason: str


OK = Report(200, "OK")


class Answer(NamedTuple):
    """The last result of a check."""

    status: int = 0
    """0: there was no answer, and `error` says why."""
    failed: frozenset[str] = frozenset()
    """The checks of /readyz that failed."""
    error: str = "not checked yet"
    age: float = 0
    """Seconds since the last answer, if there was none."""


class State(NamedTuple):
    """What is known of a server."""

    answer: Answer
    waiting: float
    """Seconds for which a request has been unanswered."""


def failed_checks(body: bytes) -> frozenset[str]:
    """Return the names of the checks that failed in an answer of /readyz."""
    return frozenset(re.findall(r"^\[-\]([\w/.-]+) failed", body.decode("ascii", "replace"), re.MULTILINE))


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


def usable(api: State, etcd_has_leader: bool) -> Report:
    """Return whether clients may stay on the API server. Its check of etcd also times out when it or the disk is only slow."""
    return _report(api, SILENT, ETCD_CHECKS | {"shutdown"} if etcd_has_leader else frozenset({"shutdown"}))


def living(api: State) -> Report:
    """Return whether the API server answers what needs no etcd."""
    return _report(api, ABANDONED, ETCD_CHECKS | {"shutdown"})


class ApiConnection(http.client.HTTPConnection):
    """A TLS connection to an address, verified for the name that every API server has."""

    def __init__(self, address: str, port: int, context: ssl.SSLContext) -> None:
        super().__init__(address, port, timeout=ABANDONED)
        self._context = context

    def connect(self) -> None:
        super().connect()
        self.sock = self._context.wrap_socket(self.sock, server_hostname="kubernetes")


def get(connection: http.client.HTTPConnection, path: str) -> tuple[int, bytes]:
    """Return status and body; a connection that fails is closed, and the next request opens it again."""
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read()
    except http.client.HTTPException as error:
        connection.close()
        raise OSError(str(error)) from error
    except OSError:
        connection.close()
        raise


class Check:
    """Asks a server for one path, one request at a time: a slow server is asked less often."""

    def __init__(self, connection: http.client.HTTPConnection, path: str) -> None:
        self._connection, self._path = connection, path
        self._answer = Answer()
        self._answered = time.monotonic()
        self._asked: float | None = None
        self._idle = threading.Event()

    def state(self) -> State:
        """Return what is known now."""
        asked = self._asked
        return State(self._answer, 0.0 if asked is None else time.monotonic() - asked)

    def is_pending(self, timeout: float) -> bool:
        """Return whether a request is under way that is not late yet."""
        return 0 < self.state().waiting <= timeout

    def settle(self, timeout: float) -> None:
        """Wait until the request that is under way is answered or late."""
        if self.is_pending(timeout):
            self._idle.wait(timeout - self.state().waiting + 0.001)

    def ask(self) -> None:
        """Make one request."""
        self._idle.clear()
        self._asked = self._asked or time.monotonic()
        try:
            status, body = get(self._connection, self._path)
        except socket.timeout:
            return  # it goes on being late
        except OSError as error:
            self._answer = Answer(error=str(error.strerror or error)[:80], age=time.monotonic() - self._answered)
        else:
            self._answer, self._answered = Answer(status, failed_checks(body) if status != 200 else frozenset(), ""), time.monotonic()
        self._asked = None
        self._idle.set()


def has_leader(port: int) -> bool:
    """Return whether etcd answers and knows a leader. Its metrics need no disk, unlike its health checks."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=SILENT)) as connection, contextlib.suppress(OSError):
        return b"\netcd_server_has_leader 1\n" in get(connection, "/metrics")[1]
    return False


class Health:
    """The checks of this host, and the answers to proxies."""

    def __init__(self, api: Check, etcd: Check, etcd_port: int, timeout: float) -> None:
        self.api, self.etcd = api, etcd
        self._etcd_port, self._timeout = etcd_port, timeout
        self._etcd_has_leader = True

    def check_leader(self) -> None:
        """Ask etcd for its leader, but only while the API server blames etcd: the metrics are large."""
        self._etcd_has_leader = not self.api.state().answer.failed & ETCD_CHECKS or has_leader(self._etcd_port)

    def report(self, path: bytes) -> Report:
        """Return the answer to a request for a path."""
        if path == b"/":
            self.api.settle(self._timeout)
            self.etcd.settle(self._timeout)
            return ready(self.api.state(), self.etcd.state(), self._timeout)
        if path == b"/usable":
            return usable(self.api.state(), self._etcd_has_leader)
        return living(self.api.state()) if path == b"/living" else Report(404, "Not Found")

    def _reply(self, client: socket.socket, path: bytes) -> None:
        with client, contextlib.suppress(OSError):
            status, reason = self.report(path)
            client.send(f"HTTP/1.0 {status} {' '.join(reason.split())}\r\nContent-Length: 0\r\n\r\n".encode("ascii", "replace"), socket.MSG_DONTWAIT)

    def serve(self, listener: socket.socket) -> None:
        """Answer one request. Nothing waits for the client: the kernel hands a connection over when its request has arrived."""
        client, _peer = listener.accept()
        try:
            path = client.recv(1024, socket.MSG_DONTWAIT).split()[1]
        except (OSError, IndexError):
            client.close()
            return
        # An answer from before the request that is under way would let a proxy learn of a hang one interval later.
        if path == b"/" and (self.api.is_pending(self._timeout) or self.etcd.is_pending(self._timeout)):
            threading.Thread(target=self._reply, args=(client, path), daemon=True).start()
        else:
            self._reply(client, path)


def listen(address: str, port: int) -> socket.socket:
    """Return the listening socket. It shares the port with a HAProxy that still has a configuration in which it reported on etcd itself."""
    listener = socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET, backlog=4096, reuse_port=True)
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 5)
    return listener


def repeat(work: Callable[[], None], pause: float) -> None:
    """Do something for ever in a thread. If it raises, the program ends and systemd starts it again, rather than report old results."""

    def run() -> None:
        try:
            while True:
                work()
                time.sleep(pause)
        except Exception as error:  # pylint: disable=broad-except
            print(f"{type(error).__name__}: {error}", file=sys.stderr, flush=True)
            os._exit(1)

    threading.Thread(target=run, daemon=True).start()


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
    api = Check(ApiConnection(address, int(api_port), context), "/readyz")
    etcd = Check(http.client.HTTPConnection("127.0.0.1", int(etcd_port), timeout=ABANDONED), "/livez")
    health = Health(api, etcd, int(etcd_port), int(timeout) / 1000)
    repeat(api.ask, int(interval) / 1000)
    repeat(etcd.ask, int(interval) / 1000)
    repeat(health.check_leader, LEADER_PAUSE)
    while True:
        with contextlib.suppress(ConnectionError):
            health.serve(listener)


if __name__ == "__main__":
    main(*sys.argv[1:])
