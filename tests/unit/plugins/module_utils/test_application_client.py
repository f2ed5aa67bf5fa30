# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watch of Services, against what kube-apiserver and the EndpointSlice controller sent when a single replica was replaced; and requests for URLs."""

from __future__ import annotations

import asyncio
import contextlib
import copy
import io
import json
import ssl
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.application_client import ApplicationClient
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.measured_urls import UrlRequests, parse_url
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.service_watch import DOWN, GONE, READY, Slice, Slices, slice_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._probes.applications import applications

from builders.drill_client import JOB, Server, at_once, of, self_signed  # noqa: F401  # pylint: disable=unused-import

pytestmark = pytest.mark.needs("linux")

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/drill/endpoint_slices.json").read_text())
SHOP = [one for one in CAPTURED["events"] if one["object"]["metadata"].get("generateName") == "shop-"]
BOOKMARK, EXPIRED = CAPTURED["events"][-1], CAPTURED["expired"]


class Replay(Server):
    """Lists one slice a page. Each watch takes the next script: events, seconds to wait, "cut", "touch" (a slice changes unseen), or "away" (for 4 s)."""

    def __init__(self, *scripts, denied=False):
        super().__init__()
        self.scripts, self.denied, self.asked = list(scripts), denied, []
        self.items = copy.deepcopy(CAPTURED["list"]["items"])
        self.away_until = 0.0

    async def _watch(self, writer):
        writer.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        for step in self.scripts.pop(0) if self.scripts else [5]:
            if isinstance(step, dict):
                line = json.dumps(step).encode() + b"\n"
                writer.writelines(b"%x\r\n%s\r\n" % (len(part), part) for part in (line[:9], line[9:]))
            elif isinstance(step, int):
                await asyncio.sleep(step)
            elif step == "touch":
                self.items[0]["metadata"]["resourceVersion"] += "0"
            else:
                self.away_until = asyncio.get_running_loop().time() + 4 * (step == "away")
                raise ConnectionError
        writer.write(b"0\r\n\r\n")

    async def serve(self, reader, writer):
        with contextlib.suppress(asyncio.IncompleteReadError, OSError, asyncio.CancelledError), contextlib.closing(writer):
            while asyncio.get_running_loop().time() >= self.away_until:
                method, path, *_headers, length = (await reader.readuntil(b"\r\n\r\n")).decode().split()
                body = await reader.readexactly(int(length))
                self.asked.append(path)
                if "endpointslices?watch" in path:
                    await self._watch(writer)
                    continue
                if "watch" in path:
                    await self.for_ever.wait()
                if "endpointslices" in path:
                    page = int(path.rpartition("=")[2] or 0) + 1
                    metadata = {**CAPTURED["list"]["metadata"], "continue": str(page) if page < len(self.items) else ""}
                    status, content = 403 if self.denied else 200, json.dumps({"metadata": metadata, "items": [self.items[page - 1]]}).encode()
                else:
                    status, content = self.answer(method, path, body and json.loads(body))
                writer.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(content), content))


def tls(directory):
    path, pem = self_signed(directory / "server.pem", "kubernetes")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    return context, pem


def observe(directory, server, off=()):
    (context, pem), file = tls(directory), io.StringIO()

    async def run():
        with contextlib.closing(await asyncio.start_server(server.serve, "127.0.0.1", 0, ssl=context)) as listener:
            port = listener.sockets[0].getsockname()[1]
            job = {**JOB, "port": port, "ca_certificate": pem, "seconds": 16, "rate": 0.5, "write_rate": 0.1, "hosts": {}, "timeout": 20}
            await ApplicationClient({**job, "services": True, "urls": [f"http://me:hush@127.0.0.1:{port}/a?hush"]}, file).main()

    asyncio.run(run())
    records = [json.loads(line) for line in file.getvalue().splitlines()]
    assert of("r", records)[0][3] is None and of("u0", records) and "hush" not in file.getvalue()
    began = of("i", records)[0][1] if off else 0
    return applications([], {"w1": records}, dict.fromkeys(off, (began + 1, began + 15))).services


def test_a_service_is_down_once_its_terminating_pod_no_longer_serves(tmp_path):
    server = Replay([1, *SHOP[:-2], 3, SHOP[-2], 1], [4, SHOP[-1], BOOKMARK])
    found = observe(tmp_path, server)
    assert [(one["service"], round(one["seconds"]), round(one["not_ready_seconds"])) for one in found["outages"]] == [("default/shop", 5, 8)]
    assert (found["complete"], found["from_start"]) == (True, ["default/empty"])
    assert any(f"resourceVersion={BOOKMARK['object']['metadata']['resourceVersion']}&" in path for path in server.asked)


@pytest.mark.parametrize(
    ("script", "lists", "unobserved"),
    [([1, "cut"], 1, []), ([1, EXPIRED], 2, []), ([1, "touch", EXPIRED], 2, [1]), (["away"], 1, [4]), ([60], 1, [11])],
)
def test_breaks(tmp_path, script, lists, unobserved):
    server = Replay([2], script)
    assert [int(one["seconds"]) for one in observe(tmp_path, server)["unobserved"]] == unobserved
    assert sum(path.endswith("continue=") for path in server.asked) == lists


def test_an_endpoint_counts_on_its_node_until_it_is_unready(tmp_path):
    node = SHOP[0]["object"]["endpoints"][0]["nodeName"]
    found = observe(tmp_path, Replay([4, *SHOP]), off=[node])["outages"]
    assert [(one["machine_off"], round(one["seconds"])) for one in found if "machine_off" in one and one["service"] == "default/shop"] == [(node, 3)]


def test_the_api_is_measured_without_the_permission(tmp_path):
    assert observe(tmp_path, Replay(denied=True))["problem"] == "the probes' account may not list EndpointSlices"


def test_a_terminating_pod_does_not_serve_a_headless_service():
    assert slice_of(next(one["object"] for one in CAPTURED["events"] if one["object"]["metadata"]["generateName"] == "headless-")).state == DOWN


def test_a_service_has_the_best_state_of_its_slices():
    slices, ready = Slices(), Slice("s", READY, "1")
    steps = [{"a": ready, "b": ready}, {"a": Slice("s", DOWN, "2")}, {"b": None}, {"a": None}]
    assert [slices.update(step) for step in steps] == [{"s": READY}, {}, {"s": DOWN}, {"s": GONE}]


def ask(answer, context=None):
    heard = []

    async def serve(reader, writer):
        with contextlib.closing(writer):
            heard.append(await reader.readuntil(b"\r\n\r\n"))
            writer.write(answer)

    async def run():
        with contextlib.closing(await asyncio.start_server(serve, "127.0.0.1", 0, ssl=context)) as listener:
            url = f"{'https' if context else 'http'}://me:a%40b@127.0.0.1:{listener.sockets[0].getsockname()[1]}/ä?key=hush#part"
            return await UrlRequests(parse_url(url), 60).once()

    # In real time, which the thread of the lookup needs.
    with contextlib.closing(asyncio.SelectorEventLoop()) as loop:
        return loop.run_until_complete(run()), b"".join(heard)


@pytest.mark.parametrize(
    ("answer", "failure"),
    [
        (b"HTTP/1.0 302 Found\r\n\r\n", None),
        (b"HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 404 hush\r\n\r\nhush", "request: status 404"),
        (b"what is hush\r\n\r\n", "request: the answer is not HTTP"),
        (b"", "request: closed"),
    ],
)
def test_answers_to_a_url(answer, failure):
    failed, request = ask(answer)
    assert failed == failure
    assert request.startswith(b"GET /%C3%A4?key=hush HTTP/1.1\r\nHost: 127.0.0.1:") and b"Authorization: Basic bWU6YUBi\r\n" in request


def test_https_is_verified(tmp_path, monkeypatch):
    context, _pem = tls(tmp_path)
    assert "CERTIFICATE_VERIFY_FAILED" in ask(b"", context)[0]
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "server.pem"))
    assert ask(b"HTTP/1.1 200 OK\r\n\r\n", context)[0] is None


@pytest.mark.parametrize("rest", ["admin:12/hunter2@shop/", "hunter2?b@shop/", "hunter2#b@shop/", "a/x,https://u:hunter2@b/", "a/x,https://b/"])
def test_a_login_or_a_url_in_the_printed_part_is_refused(rest):
    with pytest.raises(ValueError, match="^has @ or :// after its host$"):
        parse_url(f"https://{rest}")
    assert parse_url("https://u:p@shop/%40a?to=https://b@c").shown == "shop/%40a"


@pytest.mark.parametrize(("protocol", "backend"), [("http", True), ("tls", True), ("http", False), ("tls", False), ("unknown", True)])
def test_only_the_answer_of_a_backend_counts_at_a_forwarded_port(tmp_path, protocol, backend):
    (context, pem), file, received = tls(tmp_path), io.StringIO(), []

    async def serve(reader, writer):
        with contextlib.closing(writer):
            received.append(await reader.read(9))
            writer.write(b"HTTP/1.1 400 Bad Request\r\n\r\n" * backend)

    async def run():
        api = await asyncio.start_server(Replay().serve, "127.0.0.1", 0, ssl=context)
        forwarder = await asyncio.start_server(serve, "127.0.0.1", 0, ssl=context if backend and protocol == "tls" else None)
        with contextlib.closing(api), contextlib.closing(forwarder):
            api_port, port = (one.sockets[0].getsockname()[1] for one in (api, forwarder))
            job = {**JOB, "port": api_port, "ca_certificate": pem, "seconds": 0.2, "hosts": {}, "timeout": 20, "services": False, "urls": []}
            await ApplicationClient({**job, "forwarded": {"addresses": ["127.0.0.1"], "ports": [port], protocol: [port]}}, file).main()

    asyncio.run(run())
    answered = {one[3] is None for one in map(json.loads, file.getvalue().splitlines()) if one[0] == "f0"}
    assert answered == (set() if protocol == "unknown" else {backend})
    assert protocol == "tls" or set(received) == ({b"OPTIONS *"} if protocol == "http" else set())
