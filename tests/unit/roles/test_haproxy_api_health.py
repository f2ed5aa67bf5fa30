# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health reporter beside an API server."""

from __future__ import annotations

import http.server
import select
import socket
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from .test_timings import program_of

reporter = program_of("api_health")
FIXTURES = Path(__file__).parents[1] / "fixtures" / "proxy"


def state(status: int = 200, *failed: str, waiting: float = 0, age: float = 0) -> Any:
    body = "".join(f"[-]{name} failed: reason withheld\n" for name in failed).encode()
    return reporter.State(reporter.Answer(status, body, "" if status else "Connection refused", age), waiting)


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
        pytest.param(state(waiting=1), state(waiting=2.1), state(waiting=1.9), True, id="frozen"),
        pytest.param(state(waiting=1), state(waiting=1.9), state(waiting=1.7), False, id="not for long"),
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


@pytest.mark.parametrize(
    ("answers_pings", "expected"), [(False, b"HTTP/1.0 410 etcd has stopped"), (True, b"HTTP/1.0 503 etcd is late")], ids=["frozen", "it waits for its disk"]
)
def test_an_etcd_that_is_late_for_long(server: Server, monkeypatch: pytest.MonkeyPatch, answers_pings: bool, expected: bytes) -> None:
    monkeypatch.setattr(reporter, "ETCD_SILENT", 1.0)
    checks = [reporter.Check(("127.0.0.1", server.server_port), path) for path in ("/readyz", "/livez", "/metrics", reporter.PING)]
    with reporter.listen("127.0.0.1", 0) as listener:
        health = reporter.Health(listener, *checks, 0.05)
        while not checks[1].state().answer.status:
            health.round(with_etcd=True)
        server.answers_pings = answers_pings
        server.answers.clear()
        while checks[1].state().waiting < 1.2 or checks[2].state().waiting < 0.8:
            health.round(with_etcd=True)
            health.pause(0.02)
        health.round(with_etcd=True)
        # It is told between two rounds.
        with socket.create_connection(listener.getsockname(), 5) as client:
            client.sendall(READY)
            select.select([listener], [], [], 30)
            health.pause(0.2)
            assert client.recv(1024).split(b"\r\n")[0] == expected
    for check in checks:
        check.forget()


def test_a_closed_port_is_reported() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        check = reporter.Check(unused.getsockname(), "/readyz")
        check.ask()
    assert reporter.living(check.state()) == (503, "the API server: Connection refused")


@pytest.mark.parametrize(("sent", "expected"), [(b"GET /metrics HTTP/1.0\r\n\r\n", b"HTTP/1.0 404 Not Found"), (b"\x16\x03\x01", b"")])
def test_other_requests_learn_nothing(ask: Ask, sent: bytes, expected: bytes) -> None:
    assert ask(sent) == expected


@pytest.mark.parametrize(
    ("answer", "waiting", "expected"),
    [
        ((), 0.1, True),
        ((200, b"# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 1\n", ""), 0, True),
        ((200, b"# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 0\n", ""), 0, False),
        ((0, b"", "Connection refused"), 0, False),
        ((), 3, False),
    ],
    ids=["not known yet", "it has", "cut off from the others", "killed", "frozen"],
)
def test_has_leader(answer: tuple[Any, ...], waiting: float, expected: bool) -> None:
    assert reporter.has_leader(reporter.State(reporter.Answer(*answer), 9), state(waiting=waiting)) is expected


@pytest.mark.parametrize(("address", "loopback"), [("192.0.2.11", "127.0.0.1"), ("2001:db8::11", "::1")])
def test_etcd_is_asked_on_the_loopback_address_of_the_hosts_family(address: str, loopback: str) -> None:
    assert reporter.loopback(address) == loopback
