# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client in a pod, on a simulated clock, and the pause of the leaders."""

from __future__ import annotations

import asyncio
import collections
import io
import json
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods import client, leaders

from builders.drill_client import Loop

pytestmark = pytest.mark.needs("linux")


class Simulated(client.PodClient):
    """Each stream is silent during its span, a Service with two replicas for every second request."""

    async def request(self, stream):
        self.job["sent"][stream] += 1
        begin, end = self.job["spans"].get(stream, (0, 0))
        if begin <= self.now() < end and (stream != "service" or self.job["sent"][stream] % 2):
            await asyncio.sleep(60)

    async def once(self, method, path, body=None):
        if self.now() < self.job["spans"].get("scale", 0):
            raise ConnectionResetError
        self.record("scaled", self.now())

    async def watch(self):
        await asyncio.sleep(self.job["spans"].get("watch", 0))
        while True:
            self.record("v", self.now(), 1)
            await asyncio.sleep(0.5)


def simulate(monkeypatch, **spans):
    """The last record of each kind."""
    monkeypatch.setattr(asyncio.events, "new_event_loop", Loop)
    monkeypatch.setattr(drill_client, "time", SimpleNamespace(time=lambda: 0, monotonic=lambda: asyncio.get_running_loop().time()))
    monkeypatch.setattr(drill_client, "chain_context", lambda *_args, **_options: None)
    file = io.StringIO()
    job = dict.fromkeys(("ca_certificate", "namespace", "object", "dns_name", "address", "scale"), "x")
    job.update(timeout=2, after=0, seconds=16, servers=["service", "single", "deployment", "witness"], spans=spans, sent=collections.Counter())

    async def main():
        await Simulated(job, file).main()

    asyncio.run(main())
    return {one[0]: one[1:] for one in map(json.loads, file.getvalue().splitlines())}


@pytest.mark.parametrize("slowest", [{"service": (2, 6)}, {"single": (2, 12)}, {"deployment": (0, 12)}, {"watch": 11}, {"scale": 12}])
def test_the_machine_may_return_when_the_slowest_has_recovered(monkeypatch, slowest):
    seen = simulate(monkeypatch, witness=(2, 99), **slowest)
    assert seen["lost"][0] == pytest.approx(2, abs=0.3)
    assert seen["scaled"][0] > 2.9
    assert seen["settled"][0] == pytest.approx(12, abs=0.7)


def test_a_short_silence_is_no_loss(monkeypatch):
    seen = simulate(monkeypatch, witness=(2, 2.7))
    assert "b" in seen
    assert not {"lost", "scaled", "deployment", "settled"} & set(seen)


def test_it_does_not_begin_if_something_fails_without_a_fault(monkeypatch):
    seen = simulate(monkeypatch, dns=(0, 99))
    assert (list(seen), seen["x"][1]) == (["x"], "dns: no answer within 2 s")


@pytest.mark.parametrize("stream", ["service", "api"])
def test_no_connection_comes_from_the_port_of_an_earlier_one(monkeypatch, stream):
    """Nor of one in the round before, which has another client."""
    monkeypatch.setattr(drill_client, "chain_context", lambda *_args, **_options: None)
    seen = []

    def answer(_reader, writer):
        seen.append(writer.get_extra_info("peername")[1])
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        writer.close()

    async def one_round():
        async with await asyncio.start_server(answer, "127.0.0.1", 0) as server:
            address, port = server.sockets[0].getsockname()
            job = dict.fromkeys(("ca_certificate", "namespace", "object", "dns_name", "token"), "x")
            job.update(address=address, port=port, server_name=None, timeout=2, after=0, servers={"service": (address, port)})
            own = client.PodClient(job, io.StringIO())
            for _unused in range(2000):
                await own.request(stream)

    for begin in (1000, 1080):
        monkeypatch.setattr(client.PodClient, "now", lambda _self, begin=begin: begin)
        asyncio.run(one_round())
    assert len(set(seen)) == len(seen) == 4000


def test_it_asks_the_pods_own_name_server():
    configuration = "search quorum-drill.svc.k8s.test svc.k8s.test k8s.test\nnameserver 10.96.0.10\n\noptions ndots:5\n"
    assert client.resolver(configuration) == ("10.96.0.10", "kubernetes.default.svc.k8s.test")


@pytest.mark.parametrize("header", ["0001 8502 0001 0001", "0001 8500 0001 0000"])
def test_an_error_or_an_empty_answer_is_a_failed_query(header):
    client.check_answer(bytes.fromhex("0001 8500 0001 0001"))
    with pytest.raises(Refused):
        client.check_answer(bytes.fromhex(header))


def test_a_paused_leader_never_continues():
    recipe = leaders.pause({"kube-controller-manager": [7], "kube-scheduler": [8]}, ["kube-scheduler"])
    assert [(step["signal"], *step["ids"]) for step in (*recipe.breaks, *recipe.mends)] == [("STOP", 7), ("STOP", 8), ("CONT", 7), ("KILL", 8)]
