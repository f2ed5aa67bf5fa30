# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
"""Check this host's API server and etcd member over kept connections, and report the result to any number of proxies.

usage: api-health ADDRESS PORT API_PORT ETCD_PORT INTERVAL_MS TIMEOUT_MS CA_FILE [CLIENT_CERTIFICATE_FILE]

The report is plain HTTP on ADDRESS:PORT. The reason phrase of the status line says why, and HAProxy shows it.

/          200 if the API server is ready and neither it nor etcd is later than TIMEOUT_MS
/usable    200 if it answers, however slowly, also while it shuts down
/living    the same, whatever the state of etcd
/working   200 unless the API server is late and its process neither runs nor waits for a processor

Other answers: 500, the server reports a fault that overload does not explain; 504, it is late; 410 (for /), its etcd has stopped; 503, anything else.

To wake up costs more processor time than to work, so everything happens in one round each INTERVAL_MS, which is less than TIMEOUT_MS: the answer to a
request is read in the round after it. While all is well, a request for / waits for the next round, so a proxy asks half as often as it would otherwise.
"""

from __future__ import annotations

import contextlib
import errno
import glob
import itertools
import os
import pwd
import re
import select
import socket
import ssl
import sys
import time
from collections import deque
from typing import Callable, Generator, Iterator, NamedTuple, TypeVar

Result = TypeVar("Result")

# Seconds without an answer after which a server is not usable.
SILENT = 2.5
# The same for not living, and the time after which a request is repeated on a new connection.
ABANDONED = 10.0
# Seconds for which a closed port of etcd counts. By then the API server reports it itself, and etcd may have its metrics on another address.
ETCD_CLOSED = 5.0
# Seconds without any answer after which an idle etcd has stopped. The API server's own check of etcd fails then, and so does the member's place in elections.
ETCD_SILENT = 2.0
# No time limit tells a starved server from a frozen one, but the kernel does. Seconds without an answer after which the process is observed,
OBSERVED = 0.4
# and for which it must then neither run nor wait for a processor to be idle.
IDLE = 1.0
# Seconds without an answer after which a busy process counts as idle: kubeadm's liveness probes give up after eight timeouts of 15 s.
STUCK = 120.0
# etcd is asked in every so many rounds. An election, which writes wait for anyway, takes longer.
ETCD_ROUNDS = 3
# informer-sync is a third of what /readyz costs, and fails only while the API server starts. etcd-readiness asks the same as etcd.
AFTER_START = "?exclude=informer-sync&exclude=etcd"
# etcd answers an unknown path with 404 while it waits for its disk. Its health checks and metrics need a lock that it holds while it compacts.
PING = "/ping"
# The renewal timer cannot reach the proxies' sockets. By this file it has them move traffic away, as from a server that is not ready.
OUT_OF_SERVICE = "/run/quorum-renewal/out-of-service"
# Has the second of the monotonic clock until which somebody counts as asking for /. Playbooks and services read it, and it outlasts a restart of this program.
ASKED = "/run/quorum-api-health.asked"
# Seconds without a request after which nobody asks any more: at least, and at most.
UNASKED = 15, 180
BACKLOG = 4096
# Further requests get the last result: select() takes no file descriptor above 1023.
HELD = 900
ETCD_CHECKS = frozenset({"etcd", "etcd-readiness"})
# These checks of /readyz also ask another program within a time limit, but it cannot be asked from here. They count when they have failed for so many seconds.
TIMED_CHECKS = ("kms-provider", "etcd-override")
TIMED_CHECKS_FAIL = 30.0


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

    @property
    def refused(self) -> bool:
        """Whether nothing listens. Other errors, such as a timeout, also come from load."""
        return self.error == os.strerror(errno.ECONNREFUSED)


class State(NamedTuple):
    """What is known of a server."""

    answer: Answer
    waiting: float
    """Seconds for which a request has been unanswered."""
    idle: bool = False
    """Its process does nothing meanwhile."""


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
    silent = ping.idle and etcd.waiting > ETCD_SILENT and ping.waiting > ETCD_SILENT - 0.5
    gone = etcd.answer.refused and ETCD_SILENT < etcd.answer.age < ETCD_CLOSED and _report(api, timeout, frozenset()) != OK
    return silent or gone


def usable(api: State, etcd_has_leader: bool, excused: frozenset[str] = frozenset()) -> Report:
    """Return whether clients may stay on the API server. Its own check of etcd also times out when it or the disk is only slow, so etcd is asked."""
    # Without etcd, /readyz takes up to four seconds.
    if not etcd_has_leader and (api.waiting > SILENT or api.answer.failed & ETCD_CHECKS):
        return Report(500, "etcd has stopped or has no leader")
    return _report(api, SILENT, ETCD_CHECKS | excused | {"shutdown"})


def living(api: State) -> Report:
    """Return whether the API server answers what needs no etcd."""
    return _report(api, ABANDONED, ETCD_CHECKS | {"shutdown"})


def has_leader(metrics: State, ping: State, leaderless: float) -> bool:
    """Return false if etcd is gone, is frozen, or has reported no leader for longer (`leaderless`) than its next answer is overdue."""
    return not (metrics.answer.refused or (ping.idle and ping.waiting > SILENT) or leaderless > metrics.waiting)


class Leaderless:
    """For how many seconds etcd has reported no leader. A starved member misses heartbeats again and again, but commits entries in between."""

    def __init__(self) -> None:
        self.seconds = self._since = 0.0
        self._answer = Answer()
        self._committed: list[bytes] | None = None

    def note(self, metrics: Answer, now: float) -> None:
        """Take the last answer into account, unless it is known already."""
        if metrics is self._answer:
            return
        lost = b"\netcd_server_has_leader 0\n" in metrics.body
        committed = re.findall(rb"\netcd_server_proposals_committed_total (.*)", metrics.body) if lost else None
        if not lost or committed != self._committed:
            self._since = now
        self._answer, self._committed, self.seconds = metrics, committed, now - self._since


def stat(directory: str) -> list[bytes]:
    """Return the name of a process or thread, and the fields after it in proc_pid_stat(5); only an empty name if it has ended."""
    try:
        with open(f"{directory}/stat", "rb", buffering=0) as file:
            name, _bracket, fields = file.read().partition(b"(")[2].rpartition(b")")
    except OSError:
        return [b""]
    return [name, *fields.split()]


def on_host_network(directory: str) -> bool:
    """Return whether a process is in this network namespace. Only its owner may read ns/net, but each namespace has its own inodes in net/."""
    try:
        return os.path.samefile(f"{directory}/net/dev", "/proc/self/net/dev")
    except OSError:
        return False


class Process:
    """Whether the process of a late server is idle. One that is not found is idle; of several with its name, one idle process is enough."""

    def __init__(self, name: str) -> None:
        self.idle = False
        self._name = name.encode()
        self._used: dict[str, list[bytes]] | None = None
        self._observed = self._idle_for = 0.0

    def observe(self, waiting: float, now: float) -> None:
        """Look at the process if a request has been waiting for long."""
        if waiting <= OBSERVED:
            self._used, self._idle_for = None, 0.0
        else:
            if self._used is None:
                self._used = {one: [] for one in glob.glob("/proc/[0-9]*") if stat(one)[0] == self._name and on_host_network(one)}
            # utime and stime
            used = {one: stat(one)[12:14] for one in self._used}
            works = used and all(used[one] != self._used[one] or self._is_runnable(one) for one in used)
            # Time in which this program did not run either proves nothing.
            self._used, self._idle_for = used, 0.0 if works else self._idle_for + min(now - self._observed, IDLE / 4)
        self._observed, self.idle = now, self._idle_for >= IDLE or waiting > STUCK

    @staticmethod
    def _is_runnable(directory: str) -> bool:
        return any(stat(thread)[1:2] == [b"R"] for thread in glob.glob(f"{directory}/task/*"))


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


class Requests:
    """Records for how long the next request for / can be expected. A single request, as from a person, is no health check."""

    def __init__(self, path: str) -> None:
        """Open the file while this is root. The reports matter more than the record."""
        self._times: deque[int] = deque(maxlen=8)
        self._file = -1
        with contextlib.suppress(OSError):
            self._file = os.open(path, os.O_WRONLY | os.O_CREAT, 0o644)

    def note(self, now: int) -> None:
        """Take a request into account."""
        times, (least, most) = self._times, UNASKED
        if times and now == times[-1]:
            return
        if times and now - times[-1] > most:
            times.clear()
        times.append(now)
        if gaps := [later - earlier for earlier, later in zip(times, list(times)[1:])]:
            with contextlib.suppress(OSError):
                os.pwrite(self._file, b"%12d\n" % (now + min(max(least, 3 * max(gaps)), most)), 0)


class Health:
    """The checks of this host, and the answers to proxies."""

    def __init__(self, listener: socket.socket, api: Check, etcd: Check, metrics: Check, ping: Check, timeout: float, asked: Requests | None = None) -> None:
        self._listener, self._api, self._etcd, self._metrics, self._ping, self._timeout = listener, api, etcd, metrics, ping, timeout
        self._held: list[socket.socket] = []
        self._asked, self._knows_etcd = asked, False
        self._last = OK
        self._api_process, self._etcd_process, self._leaderless = Process("kube-apiserver"), Process("etcd"), Leaderless()
        self._failing_since: dict[str, float] = {}

    def round(self, with_etcd: bool) -> None:
        """Read the answers to the last round's requests, answer the proxies that have asked since, and send new requests."""
        self._wait()
        self._observe()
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

    def _observe(self) -> None:
        """Collect the evidence that tells a slow server from one that has failed."""
        now, api = time.monotonic(), self._api.state()
        self._api_process.observe(api.waiting, now)
        self._etcd_process.observe(self._ping.state().waiting, now)
        self._leaderless.note(self._metrics.state().answer, now)
        self._failing_since = {name: self._failing_since.get(name, now) for name in api.answer.failed}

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
            if path == b"/" and self._asked:
                self._asked.note(int(time.clock_gettime(time.CLOCK_MONOTONIC)))
            if path != b"/":
                reply(client, self._report(path))
            elif self._last == OK and len(self._held) < HELD:
                self._held.append(client)
            else:
                reply(client, self._last)

    def _report(self, path: bytes) -> Report:
        if path in (b"/", b"/usable") and os.access(OUT_OF_SERVICE, os.F_OK):
            return Report(500, "its certificates are being renewed")
        api, ping = self._api.state(), self._ping.state()._replace(idle=self._etcd_process.idle)
        if path == b"/":
            etcd = self._etcd.state()
            # Without a member on this host, each start of this program would otherwise begin with a fault.
            if not self._knows_etcd and etcd.answer.refused:
                etcd = State(Answer(200), 0.0)
            stopped = self._knows_etcd and etcd_has_stopped(api, etcd, ping, self._timeout)
            return WITHOUT_ETCD if stopped else ready(api, etcd, self._timeout)
        if path == b"/usable":
            now = time.monotonic()
            recent = (name for name in api.answer.failed if now - self._failing_since.get(name, now) < TIMED_CHECKS_FAIL)
            excused = frozenset(name for name in recent if name.startswith(TIMED_CHECKS))
            return usable(api, has_leader(self._metrics.state(), ping, self._leaderless.seconds), excused)
        if path == b"/working":
            return Report(503, "the API server is late and idle") if self._api_process.idle else OK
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
    context.verify_flags |= 0x80000  # VERIFY_X509_PARTIAL_CHAIN of Python 3.10: the CA may be an intermediate
    # kubeadm's certificates lack extensions that Python 3.13 requires by default.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if certificate_file:
        context.load_cert_chain(certificate_file)
    listener, asked = listen(address, int(port)), Requests(ASKED)
    nobody = pwd.getpwnam("nobody")
    os.setgroups([])
    os.setgid(nobody.pw_gid)
    os.setuid(nobody.pw_uid)
    api, member = Check((address, int(api_port)), "/readyz", context, AFTER_START), (loopback(address), int(etcd_port))
    etcd = Check(member, "/livez")
    health = Health(listener, api, etcd, Check(member, "/metrics"), Check(member, PING), int(timeout) / 1000, asked)
    # The first round then waits for answers, and a restart reports no fault.
    api.ask()
    etcd.ask()
    for number in itertools.count():
        health.round(with_etcd=number % ETCD_ROUNDS == 0)
        health.pause(int(interval) / 1000)


if __name__ == "__main__":
    main(*sys.argv[1:])
