# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaving a load balancer: what a watching host concludes from its connections, on a clock of the test's."""

from __future__ import annotations

import itertools
import socket
import time

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import balancer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer

A, B, C = (ApiServer(name, 6443) for name in "abc")
BALANCER = balancer.Balancer("unused", 443, 100, ["lb"])


@pytest.fixture
def clock(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.append(now.pop() + seconds))
    return now


@pytest.fixture
def forwards(monkeypatch, clock):
    """Until each time, connections go to these servers in turn. `-` times out, and `x` is refused."""

    def set_up(phases):
        turns = itertools.count()

        def shown(address, *_rest):
            servers = next(names for until, names in phases.items() if clock[0] < until) if address == "lb" else address
            return {"-": balancer.TIMED_OUT, "x": None}.get(name := servers[next(turns) % len(servers)], name.encode())

        monkeypatch.setattr(balancer, "_shown", shown)

    return set_up


@pytest.mark.parametrize(
    ("own", "phases", "late", "outcome", "waited"),
    [
        pytest.param(None, {30.1: "abc", 999: "ac"}, 0, "followed", 60, id="as long again"),
        pytest.param(None, {20.1: "abc", 999: "ac"}, 10, "followed", 50, id="since the mark"),
        pytest.param(None, {999: "ac"}, 0, "followed", 10, id="left already"),
        pytest.param(None, {15: "abc", 25: "ac", 25.1: "abc", 999: "ac"}, 0, "followed", 50, id="a straggler"),
        pytest.param(None, {80: "abc", 999: "ac"}, 0, "followed", 100, id="late"),
        pytest.param(None, {95.1: "abc", 999: "ac"}, 0, "followed", 105, id="just in time"),
        pytest.param(None, {999: "abc"}, 0, "ignored", 100, id="another check"),
        pytest.param(None, {999: "a"}, 0, "unseen", 100, id="affinity"),
        pytest.param(None, {10.1: "b", 999: "x"}, 0, "needed", 15, id="the only target"),
        pytest.param(B, {10.1: "-", 999: "x"}, 0, "needed", 15, id="the only target, from itself"),
        pytest.param(B, {30.1: "a-c", 999: "ac"}, 0, "followed", 60, id="from itself without hairpin"),
        pytest.param(A, {999: "-c"}, 0, "followed", 10, id="from another backend without hairpin"),
        pytest.param(B, {999: "b"}, 0, "unseen", 100, id="reaches only itself"),
        pytest.param(B, {999: "x"}, 0, "unseen", 100, id="has no way there"),
    ],
)
def test_leaving(forwards, clock, own, phases, late, outcome, waited):
    forwards(phases)
    assert (balancer.watch(BALANCER, B, own, True, late).outcome, clock[0]) == (outcome, waited)


@pytest.mark.parametrize(
    ("own", "phases", "outcome", "waited"),
    [
        (None, {20: "ac", 999: "abc"}, "followed", 20),
        (None, {999: "ac"}, "ignored", 100),
        (None, {999: "a"}, "unseen", 100),
        (A, {20: "-c", 999: "-bc"}, "followed", 20),
        (B, {20: "ac", 999: "a-c"}, "followed", 20),
        (B, {999: "b"}, "unseen", 100),
        (B, {999: "-"}, "unseen", 100),
    ],
)
def test_returning(forwards, clock, own, phases, outcome, waited):
    forwards(phases)
    assert (balancer.watch(BALANCER, B, own, False).outcome, clock[0]) == (outcome, waited)


def test_zones_with_one_server_each_show_nothing(forwards):
    forwards({})
    assert balancer.watch(BALANCER._replace(addresses=["a", "b", "c"]), B, None, True).outcome == "unseen"


def test_no_mark_stays_without_a_reporter(tmp_path, monkeypatch, clock):
    monkeypatch.setattr(balancer, "report_of", lambda _address: None)
    with pytest.raises(Refused, match="no health reporter answers at port 16445 of b: run quorum.kubeadm.site"):
        balancer.mark(tmp_path, "b", "maintenance")
    assert balancer.leave(tmp_path, BALANCER, B, "").startswith("Cannot leave the load balancer")
    assert not (tmp_path / balancer.OUT_OF_SERVICE).exists()


@pytest.mark.parametrize("becomes_last", [False, True])
def test_the_last_control_plane_returns_to_service(tmp_path, monkeypatch, forwards, clock, becomes_last):
    monkeypatch.setattr(balancer, "report_of", lambda _address: 500)
    forwards({999: "b"})
    balancer.leave(tmp_path, BALANCER, B, "shutdown", lambda: becomes_last)
    assert ((tmp_path / balancer.OUT_OF_SERVICE).exists(), clock[0]) == ((False, 4.5) if becomes_last else (True, 100))


@pytest.mark.needs("root", "ss", "ipv6")
def test_only_connections_of_other_hosts_are_closed():
    """An API server listens on both families, so IPv4 clients have mapped addresses."""
    own, local, other = "127.0.0.3", "127.0.0.1", "127.0.0.4"
    with socket.create_server(("::", 0), family=socket.AF_INET6, dualstack_ipv6=True) as listener:
        server = ApiServer(own, listener.getsockname()[1])
        clients = {source: socket.create_connection(server, 5, (source, 0)) for source in (own, local, other)}
        accepted = [listener.accept()[0] for _client in clients]
        assert balancer.close_connections(server, run) == 1
        with pytest.raises(ConnectionResetError):
            clients[other].recv(1)
        assert [clients[source].send(b"x") for source in (own, local)] == [1, 1]
        socket.create_connection(server, 5).close()
        for one in (*clients.values(), *accepted):
            one.close()
