# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health reporter beside an API server."""

from __future__ import annotations

import http.server
import os
import select
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.renewer import OUT_OF_SERVICE
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import health_requests

from builders.timings import program_of

reporter = program_of("api_health")
FIXTURES = Path(__file__).parents[1] / "fixtures" / "proxy"


def state(status: int = 200, *failed: str, waiting: float = 0, age: float = 0, idle: bool = False, error: str = "Connection refused") -> Any:
    body = "".join(f"[-]{name} failed: reason withheld\n" for name in failed).encode()
    return reporter.State(reporter.Answer(status, body, "" if status else error, age), waiting, idle)


@pytest.mark.parametrize(
    ("api", "etcd_has_leader", "expected"),
    [
        pytest.param(state(), True, (200, 200, 200), id="healthy"),
        pytest.param(state(waiting=2), True, (504, 200, 200), id="slow"),
        pytest.param(state(waiting=3), True, (504, 504, 200), id="very slow, or hung"),
        pytest.param(state(waiting=11), True, (504, 504, 504), id="hung"),
        pytest.param(state(500, "shutdown"), True, (500, 200, 200), id="about to stop"),
        pytest.param(state(500, "etcd", "etcd-readiness"), True, (500, 200, 200), id="its check of etcd times out under load"),
        pytest.param(state(500, "etcd", "etcd-readiness"), False, (500, 500, 200), id="its etcd has failed"),
        pytest.param(state(waiting=3), False, (504, 500, 200), id="it waits for an etcd that is frozen"),
        pytest.param(state(500, "informer-sync"), True, (500, 500, 500), id="starting"),
        pytest.param(state(401), True, (503, 503, 503), id="it refuses anonymous clients"),
        pytest.param(state(0), True, (503, 503, 503), id="not running"),
    ],
)
def test_ready_usable_and_living(api: Any, etcd_has_leader: bool, expected: tuple[int, int, int]) -> None:
    assert (reporter.ready(api, state(), 0.12).status, reporter.usable(api, etcd_has_leader).status, reporter.living(api).status) == expected


@pytest.mark.parametrize(
    ("etcd", "expected"),
    [(state(waiting=0.2), 503), (state(0, age=1), 503), (state(503), 503), (state(0, age=6), 200)],
    ids=["late", "killed", "failing", "its metrics are on another address"],
)
def test_a_server_is_not_ready_before_it_notices_its_etcd(etcd: Any, expected: int) -> None:
    assert reporter.ready(state(), etcd, 0.12).status == expected


@pytest.mark.parametrize(
    ("api", "etcd", "ping", "expected"),
    [
        pytest.param(state(waiting=1), state(waiting=2.1), state(waiting=1.9, idle=True), True, id="frozen"),
        pytest.param(state(waiting=9), state(waiting=9), state(waiting=9), False, id="starved"),
        pytest.param(state(waiting=1), state(0, age=3, error="timed out"), state(), False, id="the reporter was too slow to connect"),
        pytest.param(state(waiting=1), state(waiting=1.9), state(waiting=1.7, idle=True), False, id="not for long"),
        pytest.param(state(waiting=9), state(waiting=9), state(waiting=0.1), False, id="it waits for its disk"),
        pytest.param(state(waiting=1), state(0, age=2.1), state(0), True, id="killed"),
        pytest.param(state(waiting=1), state(0, age=1.9), state(0), False, id="it restarts"),
        pytest.param(state(), state(0, age=3), state(0), False, id="its metrics have moved"),
        pytest.param(state(waiting=1), state(0, age=60), state(0), False, id="they moved long ago, and the API server is slow"),
    ],
)
def test_etcd_has_stopped(api: Any, etcd: Any, ping: Any, expected: bool) -> None:
    assert reporter.etcd_has_stopped(api, etcd, ping, 0.12) is expected


def test_failed_checks_are_read_from_the_answer() -> None:
    assert reporter.Answer(500, (FIXTURES / "readyz_without_etcd.txt").read_bytes()).failed == {"etcd", "etcd-readiness"}


class Server(http.server.ThreadingHTTPServer):
    """Answers 200 while `answers` is set, and counts connections."""

    connections = 0
    answers_pings = False

    def __init__(self) -> None:
        self.answers = threading.Event()
        self.answers.set()
        self.paths: list[str] = []
        server = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def setup(self) -> None:
                server.connections += 1
                super().setup()

            def do_GET(self) -> None:
                server.paths.append(self.path)
                if not (server.answers_pings and self.path == reporter.PING):
                    server.answers.wait(30)
                self.send_response_only(200)
                self.send_header("Connection", "keep-alive")
                self.send_header("Content-Length", "0")
                self.end_headers()

        super().__init__(("127.0.0.1", 0), Handler)


@pytest.fixture(name="server")
def a_server() -> Iterator[Server]:
    with Server() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.answers.set()
        server.shutdown()


Ask = Callable[[bytes], bytes]


@pytest.fixture(name="ask")
def a_reporter(server: Server, monkeypatch: pytest.MonkeyPatch) -> Iterator[Ask]:
    """Lets a reporter whose API server and etcd are `server` begin a round, sends it a request, and returns the status line that the next round gives."""
    checks = [reporter.Check(("127.0.0.1", server.server_port), path) for path in ("/readyz", "/livez", "/metrics", reporter.PING)]
    with reporter.listen("127.0.0.1", 0) as listener:

        def ask(request: bytes) -> bytes:
            with socket.create_connection(listener.getsockname(), 30) as client:
                healthy = server.answers.is_set()
                health = reporter.Health(listener, *checks, 30 if healthy else 0.05)
                checks[0].ask()
                if healthy:
                    checks[1].ask()
                client.sendall(request)
                select.select([listener], [], [], 30)
                with monkeypatch.context() as patched:
                    # The round's own request could be answered before the test lets the server hang.
                    patched.setattr(checks[0], "ask", lambda: None)
                    health.round(with_etcd=False)
                return client.recv(1024).split(b"\r\n")[0]

        yield ask
    for check in checks:
        check.forget()


READY = b"GET / HTTP/1.0\r\n\r\n"


def test_checks_keep_their_connections(server: Server, ask: Ask) -> None:
    assert [ask(READY) for _round in range(3)] == [b"HTTP/1.0 200 OK"] * 3
    assert server.connections == 2


def test_a_proxy_gets_the_result_of_the_next_request(server: Server, ask: Ask) -> None:
    assert ask(READY) == b"HTTP/1.0 200 OK"
    server.answers.clear()
    assert ask(READY) == b"HTTP/1.0 504 the API server is late"
    server.answers.set()
    assert ask(READY) == b"HTTP/1.0 200 OK"


def test_a_new_connection_begins_with_the_whole_check(server: Server) -> None:
    check = reporter.Check(("127.0.0.1", server.server_port), "/readyz", None, "?less")
    for _connection in range(2):
        for _request in range(2):
            check.ask()
            while check.is_asking and select.select([check], [], [], 30)[0]:
                check.advance()
        check.forget()
    assert server.paths == ["/readyz", "/readyz?less"] * 2


NAME = f"a) b {os.getpid()}"


@pytest.fixture(name="busy")
def a_busy_process() -> Iterator[int]:
    """The id of a process called NAME. As in a Go program, it is not the first thread that works."""
    program = f"""
import os, pathlib, threading
def work():
    print(flush=True)
    while os.getppid() == {os.getpid()}: pass
pathlib.Path("/proc/self/comm").write_text("{NAME}")
threading.Thread(target=work).start()
"""
    with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE) as process:
        assert process.stdout and process.stdout.readline()
        yield process.pid
        process.kill()


def freeze(process: int) -> None:
    os.kill(process, signal.SIGSTOP)
    os.waitpid(process, os.WUNTRACED)


def is_idle(*waits: float) -> bool:
    """No real time passes, so a busy process gets as little done as a starved one."""
    process = reporter.Process(NAME)
    for waiting in waits:
        process.observe(waiting, 1000 + waiting)
    return bool(process.idle)


ROUNDS = [tenths / 10 for tenths in range(17)]


@pytest.mark.needs("linux")
def test_a_process_is_idle_once_it_is_frozen(busy: int) -> None:
    assert not is_idle(*ROUNDS)
    freeze(busy)
    assert is_idle(*ROUNDS)
    assert not is_idle(*ROUNDS, 0), "it has answered"
    assert not is_idle(0, 0.5, 9), "the whole machine was paused"


@pytest.mark.usefixtures("busy")
@pytest.mark.needs("linux")
def test_a_busy_process_must_answer_in_the_end() -> None:
    assert (is_idle(119), is_idle(121)) == (False, True)


@pytest.mark.usefixtures("busy")
@pytest.mark.needs("linux")
def test_a_pod_with_the_same_program_hides_no_failure(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reporter, "on_host_network", lambda _directory: False)
    assert is_idle(*ROUNDS)


def status_of(health: Any, listener: socket.socket, path: str) -> int:
    """What a reporter that has found a fault answers between two rounds."""
    with socket.create_connection(listener.getsockname(), 5) as client:
        client.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        select.select([listener], [], [], 30)
        health.pause(0.05)
        return int(client.recv(1024).split()[1])


@pytest.mark.parametrize(
    ("check", "expected"),
    [("kms-providers", [200, 200, 500]), ("kms-provider-0", [200, 200, 500]), ("etcd-override-readiness-0", [200, 200, 500]), ("log", [500] * 3)],
)
def test_a_check_that_may_have_timed_out_counts_when_it_goes_on_failing(check: str, expected: list[int], monkeypatch: pytest.MonkeyPatch) -> None:
    checks = [reporter.Check(("127.0.0.1", 0), "/") for _check in range(4)]
    monkeypatch.setattr(reporter.Check, "ask", lambda _self: None)
    monkeypatch.setattr(checks[0], "state", lambda: state(500, check))
    clock, found = reporter.time.monotonic, []
    with reporter.listen("127.0.0.1", 0) as listener:
        health = reporter.Health(listener, *checks, 0.05)
        for later in (0, 15, 31):
            monkeypatch.setattr(reporter.time, "monotonic", lambda later=later: clock() + later)
            health.round(with_etcd=False)
            found.append(status_of(health, listener, "/usable"))
    assert found == expected


@pytest.mark.parametrize(
    ("frozen", "answers_pings", "expected"),
    [(True, False, [410, 500, 503]), (True, True, [503, 504, 503]), (False, False, [503, 504, 200])],
    ids=["frozen", "it waits for its disk", "starved"],
)
@pytest.mark.needs("linux")
def test_an_etcd_that_is_late_for_long(
    server: Server, busy: int, monkeypatch: pytest.MonkeyPatch, frozen: bool, answers_pings: bool, expected: list[int]
) -> None:
    for name, seconds in (("ETCD_SILENT", 1.0), ("SILENT", 0.7), ("OBSERVED", 0.1), ("IDLE", 0.1)):
        monkeypatch.setattr(reporter, name, seconds)
    monkeypatch.setattr(reporter, "Process", lambda _name, process=reporter.Process: process(NAME))
    if frozen:
        freeze(busy)
    checks = [reporter.Check(("127.0.0.1", server.server_port), path) for path in ("/readyz", "/livez", "/metrics", reporter.PING)]
    with reporter.listen("127.0.0.1", 0) as listener:
        health = reporter.Health(listener, *checks, 0.05)
        while not checks[1].state().answer.status:
            health.round(with_etcd=True)
        server.answers_pings = answers_pings
        server.answers.clear()
        late_rounds = 0
        while checks[1].state().waiting < 1.2 or late_rounds < 8:
            late_rounds += checks[2].state().waiting > 0.8
            health.round(with_etcd=True)
            health.pause(0.02)
        health.round(with_etcd=True)
        assert [status_of(health, listener, path) for path in ("/", "/usable", "/working")] == expected
    for check in checks:
        check.forget()


def test_the_renewal_timer_takes_the_server_out_of_service(server, monkeypatch, tmp_path):
    monkeypatch.setattr(reporter, "OUT_OF_SERVICE", f"{tmp_path}{reporter.OUT_OF_SERVICE}")
    mark = tmp_path / OUT_OF_SERVICE
    mark.parent.mkdir(parents=True)
    mark.touch()
    checks = [reporter.Check(("127.0.0.1", server.server_port), path) for path in ("/readyz", "/livez", "/metrics", reporter.PING)]
    with reporter.listen("127.0.0.1", 0) as listener:
        health = reporter.Health(listener, *checks, 30)
        while not all(check.state().answer.status for check in checks[:2]):
            health.round(with_etcd=True)
        assert [status_of(health, listener, path) for path in ("/", "/usable", "/living")] == [500, 500, 200]
        mark.unlink()
        assert status_of(health, listener, "/usable") == 200
    for check in checks:
        check.forget()


@pytest.mark.parametrize(
    ("ago", "asked"),
    [((), False), ((1,), False), ((1, 1), False), ((6, 1), True), ((22, 20), False), ((110, 80), True), ((130, 100), False), ((900, 1), False)],
)
def test_requests_at_intervals_count_until_the_next_is_overdue(tmp_path: Path, ago: tuple[int, ...], asked: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "run").mkdir()
    monkeypatch.setattr(health_requests.time, "clock_gettime", lambda _clock: 1000.0)
    requests = reporter.Requests(f"{tmp_path}{reporter.ASKED}")
    for seconds in ago:
        requests.note(1000 - seconds)
    # A restart.
    reporter.Requests(f"{tmp_path}{reporter.ASKED}").note(1000)
    assert health_requests.is_reporter_asked(tmp_path) is asked


def test_a_host_without_an_etcd_member_is_ready_at_once(server: Server) -> None:
    with reporter.listen("127.0.0.1", 0) as listener, socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        api, of_etcd = reporter.Check(("127.0.0.1", server.server_port), "/readyz"), [reporter.Check(unused.getsockname(), "/") for _check in range(3)]
        health = reporter.Health(listener, api, *of_etcd, 30)
        api.ask()
        of_etcd[0].ask()
        with socket.create_connection(listener.getsockname(), 5) as client:
            client.sendall(READY)
            select.select([listener], [], [], 30)
            health.round(with_etcd=True)
            assert client.recv(1024).split()[1] == b"200"
    api.forget()


def test_a_closed_port_is_reported() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        check = reporter.Check(unused.getsockname(), "/readyz")
        check.ask()
    assert reporter.living(check.state()) == (503, "the API server: Connection refused")


@pytest.mark.parametrize(("sent", "expected"), [(b"GET /metrics HTTP/1.0\r\n\r\n", b"HTTP/1.0 404 Not Found"), (b"\x16\x03\x01", b"")])
def test_other_requests_learn_nothing(ask: Ask, sent: bytes, expected: bytes) -> None:
    assert ask(sent) == expected


def metrics(leader: int, committed: int = 7) -> Any:
    text = f"# TYPE etcd_server_has_leader gauge\netcd_server_has_leader {leader}\netcd_server_proposals_committed_total {committed}\n"
    return reporter.Answer(200, text.encode(), "")


@pytest.mark.parametrize(
    ("answers", "waiting", "ping", "expected"),
    [
        pytest.param([reporter.Answer()], 9, state(waiting=0.1), True, id="not known yet"),
        pytest.param([metrics(1), metrics(1)], 0, state(), True, id="it has"),
        pytest.param([metrics(0), metrics(0)], 0.1, state(), False, id="cut off from the others"),
        pytest.param([metrics(0) for _second in range(9)], 4, state(waiting=4), False, id="cut off and starved"),
        pytest.param([metrics(0), metrics(0), metrics(1)], 0, state(), True, id="connected again"),
        pytest.param([metrics(0)] * 9, 0, state(), True, id="it has said so only once"),
        pytest.param([metrics(0), metrics(0)], 2, state(), True, id="it had none for a moment, and is slow to say more"),
        pytest.param([metrics(0, 7), metrics(0, 9)], 0, state(), True, id="it had one in between"),
        pytest.param([state(0).answer], 0, state(), False, id="killed"),
        pytest.param([state(0, error="timed out").answer], 0, state(), True, id="the reporter was too slow to connect"),
        pytest.param([reporter.Answer()], 3, state(waiting=3, idle=True), False, id="frozen"),
        pytest.param([reporter.Answer()], 9, state(waiting=9), True, id="starved"),
    ],
)
def test_has_leader(answers: list[Any], waiting: float, ping: Any, expected: bool) -> None:
    leaderless = reporter.Leaderless()
    for second, answer in enumerate(answers, 1000):
        leaderless.note(answer, second)
    assert reporter.has_leader(reporter.State(answers[-1], waiting), ping, leaderless.seconds) is expected


@pytest.mark.parametrize(("address", "loopback"), [("192.0.2.11", "127.0.0.1"), ("2001:db8::11", "::1")])
def test_etcd_is_asked_on_the_loopback_address_of_the_hosts_family(address: str, loopback: str) -> None:
    assert reporter.loopback(address) == loopback
