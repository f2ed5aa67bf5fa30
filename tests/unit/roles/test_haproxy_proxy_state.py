# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher that tells keepalived what HAProxy is worth."""

from __future__ import annotations

import contextlib
import importlib.util
import math
import socket
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file import Worth

SOURCE = Path(__file__).parents[3] / "roles" / "haproxy" / "files" / "proxy_state.py"
SPEC = importlib.util.spec_from_file_location("proxy_state_program", SOURCE)
assert SPEC is not None and SPEC.loader is not None
watcher: Any = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(watcher)

ACTIVE, SERVES, EMPTY, DEAD = Worth
ADDRESS = b"\xc0\x00\x02\x0a"


@pytest.mark.parametrize(
    ("healthy", "known", "settled", "active", "expected"),
    [
        (None, SERVES, True, False, DEAD),
        (None, None, False, False, DEAD),
        (None, ACTIVE, True, True, DEAD),
        (False, SERVES, True, False, EMPTY),
        (False, DEAD, False, False, EMPTY),
        # An active router without an API server is worth no more than the others: any that has one takes the address.
        (False, ACTIVE, True, True, EMPTY),
        (True, DEAD, False, False, EMPTY),
        (True, DEAD, True, False, SERVES),
        (True, DEAD, True, True, ACTIVE),
        (True, EMPTY, False, False, EMPTY),
        (True, EMPTY, True, False, SERVES),
        (True, SERVES, True, True, ACTIVE),
        (True, ACTIVE, True, False, SERVES),
        # A watcher that was started again goes by what it told before.
        (True, SERVES, False, False, SERVES),
        (True, ACTIVE, False, True, ACTIVE),
        (True, None, False, False, EMPTY),
    ],
)
def test_worth(healthy: bool | None, known: int | None, settled: bool, active: bool, expected: int) -> None:
    assert watcher.worth(healthy, known, settled, active) == expected


class End(Exception):
    """Ends the watcher."""


Watch = Callable[[Sequence[tuple[bool | None, int | None]]], list[int | None]]


@pytest.fixture(name="watch")
def watch_factory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Watch:
    """Return what runs the watcher over what HAProxy answers and what others write, a step every half second, and returns the file's values."""

    def run(steps: Sequence[tuple[bool | None, int | None]]) -> list[int | None]:
        path = tmp_path / "state"
        seen: list[int | None] = []
        clock = 0.0

        def write(step: int) -> None:
            if step < len(steps) and steps[step][1] is not None:
                path.write_text(f"{steps[step][1]}\n")

        def wait(_link: Any, _seconds: float) -> None:
            nonlocal clock
            seen.append(watcher.read(str(path)))
            clock += 0.5
            if len(seen) == len(steps):
                raise End
            write(len(seen))

        monkeypatch.setattr(watcher, "ask", lambda _port: steps[len(seen)][0])
        monkeypatch.setattr(watcher, "news", lambda: None)
        monkeypatch.setattr(watcher, "wait", wait)
        monkeypatch.setattr(watcher.time, "monotonic", lambda: clock)
        write(0)
        with pytest.raises(End):
            watcher.main("no-socket", 1, str(path), 2.0)
        return seen

    return run


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        pytest.param([(None, None), (False, None), *[(True, None)] * 5], [DEAD, EMPTY, EMPTY, EMPTY, EMPTY, SERVES, SERVES], id="it settles"),
        pytest.param([(True, SERVES), (True, None)], [SERVES, SERVES], id="what was told before the watcher was started stands"),
        pytest.param([(True, SERVES), (False, None), (True, None)], [SERVES, EMPTY, EMPTY], id="no API server"),
        pytest.param(
            [(True, SERVES), (True, DEAD), *[(True, None)] * 5], [SERVES, EMPTY, EMPTY, EMPTY, EMPTY, SERVES, SERVES],
            id="HAProxy died and was back before the watcher noticed",
        ),
        pytest.param(
            [(True, SERVES), (True, EMPTY), *[(True, None)] * 4], [SERVES, EMPTY, EMPTY, EMPTY, EMPTY, SERVES], id="HAProxy is about to stop",
        ),
        pytest.param([(True, None), (True, None), (False, None), *[(True, None)] * 4], [EMPTY] * 6 + [SERVES], id="a bad moment begins it anew"),
    ],
)  # fmt: skip
def test_over_time(watch: Watch, steps: list[tuple[bool | None, int | None]], expected: list[int | None]) -> None:
    assert watch(steps) == expected


READY, USABLE, LIVING = "api_servers", "usable_api_servers", "living_api_servers"
# check_status, check_code, last_chk
DEAD_CHECK, SAYS_NO, LATE, REPORTED_LATE = "* L4TOUT,,", "L7STS,500,", "* L6TOUT,,", "L7STS,504,"
REFUSED, UNKNOWN_PATH, CHECKING = "L4CON,,Connection refused", "L7STS,503,", "* L7STS,0,"
WITHOUT_ETCD = "L7STS,410,"


def rows(ready: Sequence[str] = (), usable: Sequence[str] = (), living: Sequence[str] = (), check: str = DEAD_CHECK) -> str:
    """What HAProxy shows of cp1, cp2, ...: their statuses in each backend, among the columns that others read; `check` is said of those that are down."""
    lines = ["# pxname,svname,scur,status,addr,check_status,check_code,last_chk"]
    for backend, statuses in ((READY, ready), (USABLE, usable), (LIVING, living)):
        for number, status in enumerate(statuses, 1):
            lines.append(f"{backend},cp{number},1,{status},192.0.2.1{number}:6443,{check if status.startswith('DOWN') else 'L7OK,200,'}")
    return "\n".join(lines) + "\n\n"


def watched(
    path: Path,
    monkeypatch: pytest.MonkeyPatch,
    shown: Sequence[str],
    has_it: Sequence[bool],
    known: int = 0,
    step: float = 0.5,
    healthy: Sequence[bool] = (),
    stops_after: float = 2.0,
) -> tuple[list[int | None], list[tuple[str, ...]]]:
    """What the watcher told of steps in which HAProxy showed its servers and this host had the address or not, and the commands that it gave.

    A server that is examined is found to have stopped after `stops_after` seconds.
    """
    path.write_text(f"{known}\n")
    told: list[int | None] = []
    given: list[tuple[str, ...]] = []
    clock = 100.0

    def wait(_link: Any, _seconds: float) -> None:
        nonlocal clock
        told.append(watcher.read(str(path)))
        clock += step
        if len(told) == len(shown):
            raise End

    def command(path: str, *words: str) -> str:
        assert path == "the-socket"
        if words[0].startswith("show"):
            return shown[len(told)]
        given.append(words)
        return ""

    def holds(address: bytes) -> bool:
        assert address == ADDRESS
        return has_it[len(told)]

    class Examination:
        def __init__(self, _address: str) -> None:
            self.began = clock

        @property
        def stopped(self) -> bool:
            return clock - self.began >= stops_after

    monkeypatch.setattr(watcher, "Examination", Examination)
    monkeypatch.setattr(watcher, "ask", lambda _port: healthy[len(told)] if healthy else True)
    monkeypatch.setattr(watcher, "command", command)
    monkeypatch.setattr(watcher, "holds", holds)
    monkeypatch.setattr(watcher, "news", lambda: None)
    monkeypatch.setattr(watcher, "wait", wait)
    monkeypatch.setattr(watcher.time, "monotonic", lambda: clock)
    with pytest.raises(End):
        watcher.main("the-socket", 1, str(path), 2.0, ADDRESS)
    return told, given


ALL, MOST, HALF, ONE = ("UP", "UP", "UP"), ("UP", "DOWN", "UP"), ("UP", "DOWN"), ("UP", "DOWN", "DOWN")


def lives(*statuses: str) -> str:
    return rows(usable=statuses, living=statuses)


@pytest.mark.parametrize(
    ("shown", "has_it", "known", "expected"),
    [
        pytest.param(
            [lives(*ALL)] * 7, [False] * 5 + [True, False], SERVES, [SERVES] * 5 + [ACTIVE, SERVES], id="from when it has the address, as long as it has",
        ),
        pytest.param([lives(*MOST)] * 6, [True] * 6, SERVES, [SERVES] * 4 + [ACTIVE] * 2, id="with most servers, for a while"),
        pytest.param([lives(*HALF)] * 6, [True] * 6, SERVES, [SERVES] * 6, id="half of them are not most"),
        pytest.param([lives("UP")] * 6, [True] * 6, SERVES, [SERVES] * 4 + [ACTIVE] * 2, id="one of one is"),
        pytest.param([lives(*ALL)] * 2, [True] * 2, ACTIVE, [ACTIVE] * 2, id="a watcher that was started again"),
        pytest.param(
            [lives(*ALL), *[lives(*ONE)] * 2, *[lives(*ALL)] * 5], [True] * 8, ACTIVE, [ACTIVE, *[SERVES] * 5, *[ACTIVE] * 2],
            id="cut off, and back: not at once",
        ),
        pytest.param([rows(usable=ONE, living=ONE, check=LATE)] * 3, [True] * 3, ACTIVE, [ACTIVE] * 3, id="the others are late, and there"),
        pytest.param([lives(*ALL), "", "# pxname,svn", lives(*ALL)], [True] * 4, ACTIVE, [ACTIVE] * 4, id="HAProxy does not say, or not all"),
        pytest.param(
            [rows(usable=("DOWN",) * 3, living=ALL, check=SAYS_NO)] * 3, [True] * 3, ACTIVE, [ACTIVE] * 3, id="etcd without quorum: all of them live",
        ),
    ],
)  # fmt: skip
def test_the_holder_says_so(
    shown: list[str], has_it: list[bool], known: int, expected: list[int], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert watched(tmp_path / "state", monkeypatch, shown, has_it, known)[0] == expected


NONE = ("DOWN", "DOWN", "DOWN")


@pytest.mark.parametrize(
    ("check", "healthy", "expected"),
    [
        pytest.param(LATE, [True, False, False, False, True], [ACTIVE] * 5, id="all of them late, for a moment"),
        pytest.param(LATE, [True, *[False] * 5], [*[ACTIVE] * 4, *[EMPTY] * 2], id="all of them have stopped"),
        pytest.param(REFUSED, [True, False, False, False, True], [ACTIVE] * 5, id="the health reporters restart"),
        pytest.param(LATE, [*[True, False, False, False] * 3], [ACTIVE] * 12, id="each time anew"),
        pytest.param(DEAD_CHECK, [True, False, False], [SERVES, EMPTY, EMPTY], id="cut off: nothing to wait for"),
    ],
)
def test_late_checks_move_nothing(check: str, healthy: list[bool], expected: list[int], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shown = [rows(usable=NONE, living=NONE, check=check)] * len(healthy)
    assert watched(tmp_path / "state", monkeypatch, shown, [True] * len(healthy), ACTIVE, healthy=healthy)[0] == expected


@pytest.mark.parametrize("check", [LATE, REPORTED_LATE])
def test_the_address_stays_while_all_servers_are_only_slow(check: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shown = [rows(usable=NONE, living=NONE, check=check)] * 100
    assert watched(tmp_path / "state", monkeypatch, shown, [True] * 100, ACTIVE, healthy=[False] * 100, stops_after=math.inf) == ([ACTIVE] * 100, [])


@pytest.mark.parametrize("check", [LATE, REPORTED_LATE, REFUSED, UNKNOWN_PATH, DEAD_CHECK])
def test_a_server_that_makes_progress_keeps_its_connections_whatever_its_checks_say(check: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shown = [rows(usable=MOST, living=MOST, check=check)] * 100
    assert watched(tmp_path / "state", monkeypatch, shown, [False] * 100, stops_after=math.inf)[1] == []


@pytest.mark.parametrize(
    ("shown", "expected"),
    [
        (rows(ALL, ALL, ALL), {"cp1": (True, True, False), "cp2": (True, True, False), "cp3": (True, True, False)}),
        # Late, or about to stop: of use.
        (rows(("DOWN",), ("UP",), ("UP",)), {"cp1": (True, True, False)}),
        (rows(("DOWN",), ("DOWN 1/2",), ("UP",), SAYS_NO), {"cp1": (True, False, True)}),
        (rows(("DOWN",), ("UP 1/2",), ("DOWN",)), {"cp1": (False, True, False)}),
        # Its host answers and it does not.
        (rows(("DOWN",), ("DOWN",), ("DOWN",), LATE), {"cp1": (True, False, False)}),
        (rows(("DOWN",), ("DOWN",)), {"cp1": (False, False, False)}),
        # Not all of the answer.
        (rows(ALL, ALL, ALL).rstrip("\n")[:-3], {}),
        ("", {}),
    ],
)
def test_servers(shown: str, expected: dict[str, tuple[bool, bool, bool]]) -> None:
    assert {name: server[:3] for name, server in watcher.servers(shown).items()} == expected


def test_servers_are_read_from_what_haproxy_shows() -> None:
    shown = (Path(__file__).parents[1] / "fixtures" / "proxy" / "show_stat_haproxy_2_6.csv").read_text()
    found = watcher.servers(shown.replace("\napi_servers,", "\nusable_api_servers,"))
    assert {name: server.useful for name, server in found.items()} == {"api": True, "closed": False, "nobody": False}
    assert found["api"].address == "198.18.66.12:6443"
    assert watcher.servers(shown) == {}


SHUT_CP2 = [("shutdown sessions server", f"{backend}/cp2") for backend in (READY, USABLE, LIVING, "reachable_api_servers", "unchecked_api_servers")]


@pytest.mark.parametrize(
    ("shown", "expected"),
    [
        pytest.param([lives(*MOST)] * 4, [], id="a silent one: not yet"),
        pytest.param([lives(*MOST)] * 7, SHUT_CP2, id="one that has stopped, and once"),
        pytest.param([*[lives(*MOST)] * 4, lives(*ALL)] * 2, [], id="one that is only busy"),
        pytest.param([*[lives(*MOST)] * 5, lives(*ALL), *[lives(*MOST)] * 5], SHUT_CP2 * 2, id="each time"),
        pytest.param([rows(usable=MOST, living=ALL, check=SAYS_NO)] * 6, [], id="one that says it is not ready: not yet"),
        pytest.param([rows(usable=MOST, living=ALL, check=SAYS_NO)] * 7, SHUT_CP2, id="one that goes on saying so"),
        pytest.param([rows(usable=MOST, living=ALL, check=check) for check in [SAYS_NO, CHECKING] * 4], SHUT_CP2, id="also between two checks"),
        pytest.param([lives("DOWN", "DOWN", "DOWN")] * 3, [], id="where none is of use, connections are well where they are"),
        pytest.param(
            # Servers notice one after the other that etcd has no quorum, and that it has one again.
            [rows(usable=usable, living=ALL, check=SAYS_NO) for usable in [ALL, MOST, *[("DOWN",) * 3] * 9, ONE, MOST, ALL]], [],
            id="no quorum of etcd, for a while",
        ),
        pytest.param([lives(*MOST), "", "", "", lives(*MOST)], SHUT_CP2, id="HAProxy does not say"),
        pytest.param([rows(MOST, ALL, ALL, WITHOUT_ETCD)], SHUT_CP2, id="its etcd has stopped: at once"),
        pytest.param([rows(NONE, ALL, ALL, WITHOUT_ETCD)] * 9, [], id="so have those of the others"),
        pytest.param([rows(MOST, ALL, ALL, REPORTED_LATE)] * 9, [], id="it is only late"),
    ],
)  # fmt: skip
def test_connections_of_useless_servers_are_shut(
    shown: list[str], expected: list[tuple[str, str]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert watched(tmp_path / "state", monkeypatch, shown, [False] * len(shown))[1] == expected


@pytest.fixture(name="impatient")
def short_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, seconds in (("RECENT", 0.2), ("GONE", 0.2), ("SILENT", 0.6)):
        monkeypatch.setattr(watcher, name, seconds)


@pytest.mark.usefixtures("impatient")
def test_a_server_whose_kernel_alone_accepts_has_stopped(listener: socket.socket) -> None:
    assert watcher.has_stopped(f"127.0.0.1:{listener.getsockname()[1]}")


@pytest.mark.usefixtures("impatient")
@pytest.mark.parametrize(
    ("report", "stopped"),
    [(b"HTTP/1.0 200 OK\r\n", False), (b"HTTP/1.0 503 idle\r\n", True), (b"HTTP/1.0 404 Not Found\r\n", True), (b"", True)],
    ids=["starved", "frozen", "a reporter of an earlier release", "the reporter is frozen too"],
)
def test_the_reporter_is_asked_about_a_silent_server(listener: socket.socket, monkeypatch: pytest.MonkeyPatch, report: bytes, stopped: bool) -> None:
    replied = threading.Event()

    @contextlib.contextmanager
    def asking(host, real=watcher.asking_reporter):
        with real(host) as works:
            assert replied.wait(120)
            yield works

    monkeypatch.setattr(watcher, "asking_reporter", asking)
    with socket.create_server(("127.0.0.1", 0)) as reporter:

        def reply() -> None:
            with reporter.accept()[0] as connection:
                if connection.recv(100).startswith(b"GET /working "):
                    connection.sendall(report)
                replied.set()
                connection.recv(1)

        threading.Thread(target=reply, daemon=True).start()
        monkeypatch.setenv("HEALTH_PORT", str(reporter.getsockname()[1]))
        assert watcher.has_stopped(f"127.0.0.1:{listener.getsockname()[1]}") is stopped


def test_any_answer_to_a_handshake_is_a_sign_of_life(listener: socket.socket, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watcher, "SILENT", 120)

    def reply() -> None:
        connection, _peer = listener.accept()
        with connection:
            connection.recv(4096)
            connection.sendall(b"\x15\x03\x03\x00\x02\x02\x28")  # a TLS alert

    threading.Thread(target=reply, daemon=True).start()
    assert watcher.probe(f"127.0.0.1:{listener.getsockname()[1]}") == 0


@pytest.mark.needs("ss")
def test_a_server_that_answers_a_client_and_no_handshake_has_not_stopped(listener: socket.socket, monkeypatch: pytest.MonkeyPatch) -> None:
    with socket.create_connection(listener.getsockname()), listener.accept()[0] as served:

        def unanswered(_address: str) -> float:
            served.sendall(b"an event")
            return 300.0

        monkeypatch.setattr(watcher, "probe", unanswered)
        monkeypatch.setattr(watcher, "SILENT", 120)
        assert not watcher.has_stopped(f"127.0.0.1:{listener.getsockname()[1]}")


@pytest.mark.parametrize(
    ("sockets", "expected"),
    [
        ("", math.inf),
        ("\t cubic bytes_received:2520 lastsnd:7008 lastrcv:7004\n\t cubic bytes_received:90 lastrcv:1250 lastack:4\n", 1.25),
        ("\t cubic bytes_received:2520 lastsnd:8\n", 0),
        # The kernel has accepted it, and the server has never written to it.
        ("\t cubic bytes_sent:517 lastsnd:40 lastrcv:40\n", math.inf),
    ],
)
def test_silence(sockets: str, expected: float) -> None:
    assert watcher.silence_in(sockets) == expected


@pytest.mark.needs("linux")
def test_command(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watcher, "COMMAND_TIMEOUT", 120)
    path = str(tmp_path / "socket")
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(path)
        listener.listen()

        def reply() -> None:
            connection, _peer = listener.accept()
            with connection:
                connection.sendall(connection.recv(100).upper())

        threading.Thread(target=reply, daemon=True).start()
        assert watcher.command(path, "show stat", "1") == "SHOW STAT 1\n"
    assert watcher.command(str(tmp_path / "none"), "show stat") == ""


# What Linux 6.18 answered to RTM_GETADDR on a host with 127.0.0.1/8 on lo: the first message, and the end of the dump.
MESSAGE = bytes.fromhex(
    "4c0000001400020001000000f24e0000020880fe01000000080001007f000001080002007f000001070003006c6f0000"
    "080008008000000014000600ffffffffffffffff1600000016000000"
)
END_OF_DUMP = bytes.fromhex("140000000300020001000000f24e000000000000")
LOOPBACK = b"\x7f\x00\x00\x01"


@pytest.mark.parametrize(("address", "expected"), [("127.0.0.1", True), ("127.0.0.2", False), ("::1", True), ("2001:db8::1", False)])
@pytest.mark.needs("linux", "ipv6")
def test_holds_asks_the_kernel(address: str, expected: bool) -> None:
    assert watcher.holds(watcher.packed(address)) is expected


@pytest.mark.parametrize(
    ("dump", "expected"),
    [
        (MESSAGE + END_OF_DUMP, [(20, [LOOPBACK] * 2), (3, [])]),
        (MESSAGE + MESSAGE, [(20, [LOOPBACK] * 2)] * 2),
        (MESSAGE[:8] + bytes(8), []),
        (b"", []),
    ],
)
def test_messages_and_addresses(dump: bytes, expected: list[tuple[int, list[bytes]]]) -> None:
    cut = [(kind, list(watcher.addresses(message)) if kind == 20 else []) for kind, message in watcher.messages(dump)]
    assert cut == ([(20, [])] if dump == MESSAGE[:8] + bytes(8) else expected)


def test_news_of_an_address_ends_the_wait() -> None:
    ours, theirs = socket.socketpair()
    with ours, theirs:
        ours.setblocking(False)
        began = time.monotonic()
        theirs.sendall(b"news")
        watcher.wait(ours, 600)
        assert time.monotonic() - began < 300
        # And it was taken in: the next wait is one again.
        began = time.monotonic()
        watcher.wait(ours, 0.05)
        assert time.monotonic() - began >= 0.05


@pytest.mark.parametrize(("content", "expected"), [("-254\n", -254), ("0\n", 0), ("", None), ("x", None)])
def test_read(tmp_path: Path, content: str, expected: int | None) -> None:
    (tmp_path / "state").write_text(content)
    assert watcher.read(str(tmp_path / "state")) == expected


def test_read_no_file(tmp_path: Path) -> None:
    assert watcher.read(str(tmp_path / "state")) is None


@pytest.fixture(name="listener")
def a_listener() -> Iterator[socket.socket]:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        yield listener


@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        # HAProxy's own answers of monitor-uri.
        (b"HTTP/1.0 200 OK\r\nCache-Control: no-cache\r\n", True),
        (b"HTTP/1.0 503 Service Unavailable\r\nCache-Control: no-cache\r\n", False),
        (b"", None),
    ],
)
def test_ask(listener: socket.socket, answer: bytes, expected: bool | None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watcher, "TIMEOUT", 120)

    def reply() -> None:
        connection, _peer = listener.accept()
        with connection:
            connection.recv(100)
            connection.sendall(answer)

    threading.Thread(target=reply, daemon=True).start()
    assert watcher.ask(listener.getsockname()[1]) is expected


def test_ask_one_who_hangs(listener: socket.socket, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watcher, "TIMEOUT", 0.05)
    assert watcher.ask(listener.getsockname()[1]) is None


def test_ask_nobody() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        assert watcher.ask(unused.getsockname()[1]) is None
