# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The drill's client, against a server of the test's own that does what an API server does for one ConfigMap."""

from __future__ import annotations

import asyncio
import contextlib
import io
import ipaddress
import itertools
import json
import socket
import ssl
import subprocess
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_background, drill_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import Answer, read_head, why
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_neighbours import neighbours
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import analyse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.procedure_report import Cost, costs

from builders.drill_client import JOB, Server, of, self_signed
from builders.drill_client import at_once  # noqa: F401  # pylint: disable=unused-import

pytestmark = pytest.mark.needs("linux")


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, str]:
    return self_signed(tmp_path_factory.mktemp("tls") / "server.pem", "kubernetes")


Meanwhile = Callable[[Server], Awaitable[None]]


def measure(
    certificate: tuple[Path, str],
    seconds: float,
    meanwhile: Meanwhile | None = None,
    before: Callable[[Server], None] | None = None,
    **more: Any,
) -> tuple[Server, list[list[Any]]]:
    """What the client records of a server in some seconds."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate[0])
    server, file = Server(), io.StringIO()
    if before:
        before(server)

    async def both() -> None:
        listener = await asyncio.start_server(server.serve, "127.0.0.1", 0, ssl=context)
        job = {**JOB, "port": listener.sockets[0].getsockname()[1], "ca_certificate": certificate[1], "seconds": seconds}
        client = Client({**job, **more}, file)
        tasks = [asyncio.ensure_future(client.main())]
        if meanwhile:
            tasks.append(asyncio.ensure_future(meanwhile(server)))
        await asyncio.gather(*tasks)
        client.record("z", client.now())
        server.for_ever.set()
        listener.close()
        await asyncio.sleep(0.05)

    asyncio.run(both())
    return server, [json.loads(line) for line in file.getvalue().splitlines()]


def test_a_server_that_is_well(certificate: tuple[Path, str]) -> None:
    server, records = measure(certificate, 1.0)
    found = analyse(records, [])
    assert (found["failed"], found["outage"], found["lost_writes"], found["problems"]) == (0, 0.0, [], [])
    assert 18 <= found["requests"] <= 20
    assert 9 <= found["writes"] <= 10
    assert found["watch_stalled"] < 0.2
    assert [one[2] for one in of("v", records)] == list(range(1, found["writes"] + 1))
    assert server.tokens == {"Bearer whisper"}
    # No cache is asked that may not know the object yet.
    assert server.not_older_than == {"1"}
    assert (server.made, server.objects) == (["w1-0"], {})
    assert {one[2] for one in of("h", records)} == {"this node"}
    assert "whisper" not in json.dumps(records)


def test_nobody_looks_for_the_router_of_a_name(certificate: tuple[Path, str]) -> None:
    _server, records = measure(certificate, 0.5, address="localhost", hosts={})
    assert of("r", records) and not of("h", records)


def test_a_full_object_is_followed_by_another_and_all_are_read_back(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "KEYS", 5)
    monkeypatch.setattr(drill_client, "RENEW", 0.05)
    server, records = measure(certificate, 2.0, write_rate=20)
    found = analyse(records, [])
    assert len(server.made) >= 4 and server.made[0] == "w1-0" and server.objects == {}
    assert (found["lost_writes"], found["problems"], found["failed"]) == ([], [], 0)
    assert of("k", records)[0][1] == list(range(1, found["writes"] + 1))
    # The watch tells of all of them.
    assert [one[2] for one in of("v", records)] == list(range(1, found["writes"] + 1))


def test_a_service_on_the_own_address_is_asked_beside(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "RETRY_AFTER", 0.3)
    first = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", b"", b"HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"
    others = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"

    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]

    async def serve(_server: Server) -> None:
        answers = iter(first)

        async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            assert (await reader.readuntil(b"\r\n\r\n")).startswith(b"GET / HTTP/1.1\r\n")
            writer.write(next(answers, others))
            await writer.drain()
            writer.close()

        listener = await asyncio.start_server(answer, "127.0.0.1", port)
        await asyncio.sleep(1.2)
        listener.close()

    _server, records = measure(certificate, 1.2, serve, service_port=port, rate=10)
    asked = of("p", records)
    assert 9 <= len(asked) <= 13
    failed = [one for one in asked if one[3]]
    assert {one[3] for one in failed} == {"service: closed", "service: 503 "} and all(one[4] is None for one in failed)
    assert analyse(records, [])["failed"] == 0


def test_one_that_goes_on_reads_back_what_was_written_before_it(certificate: tuple[Path, str]) -> None:
    def before(server: Server) -> None:
        server.objects = {"w1-0": {"n1": "", "n2": ""}}

    server, records = measure(certificate, 0.5, before=before, after=2)
    assert (server.made, server.objects) == (["w1-2"], {})
    assert of("w", records)[0][4] == 3
    assert of("k", records)[0][1][:3] == [1, 2, 3]


def test_one_that_begins_removes_what_another_left(certificate: tuple[Path, str]) -> None:
    def before(server: Server) -> None:
        server.objects = {"w1-0": {"n1": "", "n2": ""}}

    server, records = measure(certificate, 0.5, before=before)
    assert (server.made, server.objects) == (["w1-0"], {})
    assert of("k", records)[0][1] == [one[4] for one in of("w", records)]


# The first repetition meets one of so many refusals.
@pytest.mark.parametrize(("wait", "refused"), [pytest.param(0.0, 9, id="in the middle of it"), pytest.param(0.5, 3, id="when it is over")])
def test_errors_and_silence_are_failures_that_delay_nobody_else(
    certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch, wait: float, refused: int
) -> None:
    monkeypatch.setattr(drill_client, "RETRY_AFTER", wait)

    async def misbehave(server: Server) -> None:
        await asyncio.sleep(0.4)
        server.refuse_reads, server.hang_reads = refused, 1

    _server, records = measure(certificate, 1.6, misbehave)
    failed = [one for one in of("r", records) if one[3]]
    assert {one[3] for one in failed} <= {'object: 503 {"message":"etcdserver: no leader"}', "object: no answer within 0.5 s"}
    assert any(one[3].startswith("object: no answer") for one in failed)
    # Each is repeated once.
    assert all(len(one) == 5 for one in failed)
    assert {one[4][:11] for one in failed if one[4]} == (set() if wait else {"object: 503"})
    starts = sorted(one[1] for one in of("r", records))
    assert max(later - earlier for earlier, later in zip(starts, starts[1:])) < 0.3


def test_what_is_over_before_the_endpoint_answers_calmly_is_not_measured(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "CALM", 4)

    def stumble(server: Server) -> None:
        server.refuse_reads, server.hang_reads = 2, 2

    server, records = measure(certificate, 2.2, before=stumble)
    found = analyse(records, [])
    assert (server.refuse_reads, server.hang_reads, found["failed"]) == (0, 0, 0)
    assert found["requests"] >= 5


def test_an_endpoint_that_is_never_calm_is_measured_as_it_is(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "CALM_WITHIN", 0.3)

    def refuse(server: Server) -> None:
        server.refuse_reads = 1000

    _server, records = measure(certificate, 0.8, before=refuse)
    assert analyse(records, [])["failed"]


def test_a_watch_that_breaks_is_opened_again(certificate: tuple[Path, str]) -> None:
    async def cut(server: Server) -> None:
        await asyncio.sleep(0.5)
        server.cut_watches()

    _server, records = measure(certificate, 1.2, cut)
    assert len(of("o", records)) == 2
    assert of("c", records)[0][2].startswith("watch: ")
    assert analyse(records, [])["watch_stalled"] < 0.5


def test_a_write_that_was_acknowledged_and_is_missing_is_lost(certificate: tuple[Path, str]) -> None:
    async def forget(server: Server) -> None:
        server.forget_write = "n2"

    _server, records = measure(certificate, 0.5, forget)
    assert analyse(records, [])["lost_writes"] == [2]


def test_another_authority_is_not_believed(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client.PATIENCE", 0.3)
    _server, records = measure(certificate, 5, server_name="another.example.org")
    assert [one[0] for one in records] == ["x", "z"]
    assert "CERTIFICATE_VERIFY_FAILED" in records[0][2]


@pytest.mark.parametrize(
    ("head", "expected"),
    [
        (b"HTTP/1.1 200 OK\r\nContent-Length: 17\r\nX-A: b\r\n\r\n", Answer(200, 17)),
        (b"HTTP/1.1 200 OK\r\ntransfer-encoding: Chunked\r\n\r\n", Answer(200, None)),
        (b"HTTP/1.1 500 Internal Server Error\r\n\r\n", Answer(500, 0)),
    ],
)
def test_heads(head: bytes, expected: Answer) -> None:
    assert read_head(head) == expected


@pytest.mark.parametrize(
    ("error", "text"),
    [
        (asyncio.TimeoutError(), "readyz: no answer within 2 s"),
        (asyncio.IncompleteReadError(b"", None), "readyz: closed"),
        (ConnectionResetError(104, "x"), "readyz: reset"),
        (ConnectionRefusedError(111, "Connect call failed"), "readyz: [Errno 111] Connect call failed"),
        (OSError(), "readyz: OSError"),
    ],
)
def test_reasons(error: BaseException, text: str) -> None:
    assert why(error, "readyz", 2) == text


def message(address: str, mac: str, state: int) -> bytes:
    """A neighbour as the kernel tells of it."""
    packed = ipaddress.ip_address(address).packed
    attributes = (len(packed) + 4).to_bytes(2, "little") + (1).to_bytes(2, "little") + packed
    if mac:
        attributes += (10).to_bytes(2, "little") + (2).to_bytes(2, "little") + bytes.fromhex(mac.replace(":", "")) + b"\0\0"
    family = 2 if len(packed) == 4 else 10
    body = bytes([family, 0, 0, 0]) + (2).to_bytes(4, "little") + state.to_bytes(2, "little") + b"\0\x01" + attributes
    return (len(body) + 16).to_bytes(4, "little") + (28).to_bytes(2, "little") + bytes(10) + body


def test_neighbours_with_an_address_of_their_own() -> None:
    done = (20).to_bytes(4, "little") + (3).to_bytes(2, "little") + bytes(14)
    table = [
        message("198.18.64.10", "02:42:c6:12:40:0b", 2),
        message("198.18.64.13", "02:42:c6:12:40:0d", 1),
        message("198.18.64.14", "02:42:c6:12:40:0e", 32),
        message("2001:db8::10", "02:42:c6:12:40:0c", 4),
    ]
    assert dict(neighbours(b"".join(table) + done)) == {"198.18.64.10": "02:42:c6:12:40:0b", "2001:db8::10": "02:42:c6:12:40:0c"}
    assert dict(neighbours(done)) == dict(neighbours(b"")) == {}


class Cluster:
    """Two servers with the same objects and their own certificates, behind a proxy that takes them in turn. Control requests go to the first."""

    def __init__(self, directory: Path, name: str = "kubernetes") -> None:
        self.servers = [Server(), Server()]
        self.servers[1].objects = self.servers[0].objects
        self.certificates = [self_signed(directory / f"{number}.pem", name) for number in (0, 1)]
        self.turns = itertools.cycle((0, 1))
        self.sessions: list[tuple[int, asyncio.StreamWriter]] = []
        self.ports: list[int] = []
        self.hangs = False

    async def forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
            with contextlib.suppress(OSError), contextlib.closing(target):
                while part := await source.read(65536):
                    target.write(b"" if self.hangs else part)

        turn = next(self.turns)
        self.sessions.append((turn, writer))
        answers, requests = await asyncio.open_connection("127.0.0.1", self.ports[turn])
        await asyncio.gather(copy(reader, requests), copy(answers, writer))

    def measure(self, meanwhile: Meanwhile | None = None, seconds: float = 7) -> Cost:
        file = io.StringIO()

        async def run() -> None:
            listeners = []
            for server, (path, _pem) in zip(self.servers, self.certificates):
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(path)
                listeners.append(await asyncio.start_server(server.serve, "127.0.0.1", 0, ssl=context))
            listeners.append(await asyncio.start_server(self.forward, "127.0.0.1", 0))
            self.ports = [one.sockets[0].getsockname()[1] for one in listeners]
            job = {**JOB, "port": self.ports[2], "ca_certificate": "".join(pem for _path, pem in self.certificates), "seconds": seconds, "hosts": {}}
            job.update(rate=5, write_rate=2, timeout=2, api_servers={"cp1": "127.0.0.1"}, api_server_port=self.ports[0], keep_connections=True)
            client = asyncio.ensure_future(Client(job, file).main())
            await asyncio.sleep(1.05)
            if meanwhile:
                await meanwhile(self.servers[1])
            await client
            for server in self.servers:
                server.for_ever.set()
            for listener in listeners:
                listener.close()
            await asyncio.sleep(5)

        asyncio.run(run())
        return costs([], {"w1": [json.loads(line) for line in file.getvalue().splitlines()]}, ["w1"])["total"]

    @property
    def direct_connections(self) -> int:
        return sum(server.connections for server in self.servers) - len(self.sessions)


def test_all_control_requests_to_a_quick_server_cost_one_handshake(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    total = cluster.measure(seconds=2)
    assert total["controls"] == total["requests"] >= 9
    assert cluster.direct_connections == 1


def test_no_token_goes_to_a_server_that_is_no_api_server(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path, name="kubelet")
    total = cluster.measure(seconds=2)
    assert total["requests"] >= 9
    assert (total["controls"], total["lost"], cluster.direct_connections) == (0, 0, 0)


@pytest.mark.parametrize("slow", ["servers", "proxy"])
def test_late_requests_count_only_if_the_servers_were_quick(tmp_path: Path, slow: str) -> None:
    cluster = Cluster(tmp_path)

    async def stall(_server: Server) -> None:
        cluster.hangs = slow == "proxy"
        for server in cluster.servers:
            server.delay = 2.5 if slow == "servers" else 0
        await asyncio.sleep(4)
        cluster.hangs = False
        for server in cluster.servers:
            server.delay = 0

    total = cluster.measure(stall)
    assert [total["lost"] > 0, total["lost_twice"] > 0, total["writes_failed"] > 0] == [slow == "proxy"] * 3
    assert [total["excused"] > 0, total["writes_excused"] > 0] == [slow == "servers"] * 2


def test_the_writes_of_a_procedure_do_not_conflict_with_each_other(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "CALM", 0)
    monkeypatch.setattr(drill_client.Controls, "send", lambda *_, **__: None)
    job = {"hosts": {}, "rate": 1, "write_rate": 2, "timeout": 2, "api_servers": {"cp1": "127.0.0.1"}}
    _server, records = measure(certificate, 9, before=lambda server: setattr(server, "delay", 1.2), **job)
    writes = of("w", records)
    assert len(writes) > 3
    assert all(one[2] <= following[1] for one, following in zip(writes, writes[1:]))


@pytest.mark.parametrize("drained", [True, False])
def test_only_a_kept_connection_shows_that_a_server_was_not_drained(tmp_path: Path, drained: bool) -> None:
    cluster = Cluster(tmp_path)

    async def stop(server: Server) -> None:
        cluster.turns = itertools.cycle((0,))
        await asyncio.sleep(1.5)
        for turn, session in cluster.sessions:
            if drained and turn == 1:
                session.transport.abort()
        server.stopping = True

    total = cluster.measure(stop, seconds=4)
    assert (total["lost"], total["kept_closed"], total["undrained"]) == (0, drained, not drained)


def test_a_client_starts_and_ends_although_every_answer_is_late(certificate: tuple[Path, str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "CALM", 0)
    server, records = measure(certificate, 6, before=lambda server: setattr(server, "delay", 0.7), hosts={}, rate=1, write_rate=1)
    assert (len(of("b", records)), of("x", records), server.made, server.objects) == (1, [], ["w1-0"], {})


def test_the_client_needs_nothing_of_the_collection_on_its_host() -> None:
    source = drill_background.standalone(drill_client) + "main = lambda job: print(why(refusal(500, b'[-]etcd failed'), job, 2))"
    given = json.dumps({"source": source, "job": "readyz"})
    ran = subprocess.run([sys.executable, "-IS", "-c", drill_background.BOOT, "client"], input=given, capture_output=True, text=True, check=False)
    assert (ran.stdout, ran.stderr) == ("readyz: 500 failed checks: etcd\n", "")
