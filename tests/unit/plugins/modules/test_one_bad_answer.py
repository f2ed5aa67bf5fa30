# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One bad answer of a server that has just restarted ends no run, and one that stays bad ends it within a bound."""

from __future__ import annotations

import contextlib
import json
import ssl
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import waiter
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import dry_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import object_rewrite
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import proxied_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external, last_check, leadership
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_client, api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import component_restarts, membership, old_manifests, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST, ApiServer
from ansible_collections.quorum.kubeadm.plugins.modules import (
    bundle_images,
    etcd_defragment,
    etcd_member,
    kubeadm_images,
    kubeadm_upgrade,
    proxy_info,
    proxy_server,
)

CLOSED = ssl.SSLEOFError(8, "EOF occurred in violation of protocol (_ssl.c:992)")
SERVER = ApiServer("192.0.2.1", 6443)
URLS = [f"https://192.0.2.{number}:2379" for number in (1, 2, 3)]
FOUND = Answer(200, '{"kind": "Node"}')


@pytest.fixture(name="clock", autouse=True)
def fixture_clock(monkeypatch):
    clock = SimpleNamespace(now=0.0)
    clock.monotonic = lambda: clock.now
    clock.sleep = lambda seconds: setattr(clock, "now", clock.now + seconds)
    monkeypatch.setattr(waiter, "time", clock)
    monkeypatch.setattr(api_client, "time", clock)
    return clock


def answering(*answers):
    """Return a function that gives or raises these in turn, and then the last one for ever."""
    left = list(answers)

    def answer(*_arguments, **_named):
        one = left.pop(0) if len(left) > 1 else left[0]
        if isinstance(one, Exception):
            raise one
        return one

    return answer


def test_only_errors_that_may_pass_are_repeated_and_only_until_the_deadline(clock):
    def ask(*answers):
        return waiter.retrying(answering(*answers), lambda error: isinstance(error, OSError), waiter.Deadline(10), 1)

    with pytest.raises(KeyError):
        ask(KeyError(), "well")
    assert ask(OSError(), OSError(), "well") == "well" and clock.now == 2
    with pytest.raises(OSError, match="last"):
        ask(OSError("first"), OSError("last"))
    assert clock.now == 12


@pytest.fixture(name="etcd_host")
def fixture_etcd_host(node, monkeypatch):
    monkeypatch.setattr(component_restarts, "has", lambda component, root: component == "etcd")
    monkeypatch.setattr(component_restarts, "wait_up", answering(None))
    monkeypatch.setattr(static_pods, "client_context", answering(None))
    monkeypatch.setattr(static_pods, "der_certificate", answering(b"new"))
    root = node("control_plane")
    for _server, path in static_pods.served_files("etcd", root):
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text("")
    (root / "proc").mkdir(exist_ok=True)
    return root


def test_a_closed_handshake_of_a_healthy_member(etcd_host, monkeypatch):
    monkeypatch.setattr(static_pods, "shown_certificate", answering(b"new", CLOSED, b"new"))
    assert component_restarts.bring_up(300, False, None, etcd_host) == []


def test_a_member_that_keeps_its_old_certificate(etcd_host, monkeypatch, clock):
    monkeypatch.setattr(static_pods, "shown_certificate", answering(b"old"))
    with pytest.raises(static_pods.NotUp, match="etcd runs, but .* shows another certificate"):
        static_pods.wait_served("etcd", 300, etcd_host, clock.sleep)
    assert 90 <= clock.now < 91


@pytest.fixture(name="transport")
def fixture_transport(monkeypatch):
    def transport(*answers):
        monkeypatch.setattr(dry_run, "read_control_plane", answering(SimpleNamespace(api_server=SERVER)))
        monkeypatch.setattr(dry_run, "administrators_context", answering(None))
        monkeypatch.setattr(api_client, "send", answering(*answers))
        return dry_run.local_transport()

    return transport


@pytest.mark.parametrize("status", [401, 403, 429, 500, 502, 503, 504])
def test_a_read_of_the_api(transport, status):
    assert dry_run.Api(transport(Answer(status, "no"), FOUND)).get("/api/v1/nodes/w1") == {"kind": "Node"}


def test_a_path_that_stays_refused_is_waited_for_once(transport, clock):
    api = dry_run.Api(transport(Answer(503, "service unavailable")))
    for _look in range(3):
        with pytest.raises(Refused, match="cannot be read: service unavailable"):
            api.get("/apis/example.org/v1/widgets")
    assert clock.now == 90


@pytest.mark.parametrize(
    ("method", "path", "refusal", "repeated"),
    [
        ("PATCH", "/pods/a", Answer(503, "no"), True),
        ("PATCH", "/pods/a", Answer(500, "no"), True),
        ("PATCH", "/pods/a", Answer(500, "Internal error occurred: failed calling webhook"), False),
        ("PATCH", "/pods/a", Answer(409, "conflict"), False),
        ("POST", "/pods?dryRun=All", Answer(503, "no"), True),
        ("POST", "/pods?dryRun=All", Answer(403, "exceeded quota"), False),
        ("POST", "/pods?dryRun=All", Answer(503, 'admission webhook "a" denied the request'), False),
        ("POST", "/pods/a/eviction", Answer(429, "Cannot evict pod as it would violate the pod's disruption budget."), False),
    ],
)
def test_a_write_is_repeated_unless_its_refusal_is_a_verdict(transport, method, path, refusal, repeated):
    assert transport(refusal, FOUND)(method, path, "{}", {}) == (FOUND if repeated else refusal)


@pytest.mark.parametrize(
    ("method", "status", "message", "final"),
    [
        ("GET", 401, "Unauthorized", 200),
        ("GET", 403, "forbidden", 200),
        ("PUT", 403, 'User "kubernetes-admin" cannot update resource "secrets"', 200),
        ("PUT", 403, 'admission webhook "a" denied the request', 403),
    ],
)
def test_a_rewrite_of_secrets(monkeypatch, clock, method, status, message, final):
    monkeypatch.setattr(object_rewrite, "administrators_context", answering(None))
    monkeypatch.setattr(api_client, "send", answering(Answer(status, json.dumps({"message": message})), FOUND))
    assert object_rewrite.asker(SERVER, None, waiter.Deadline(3600), clock.sleep)(method, "/secrets", None)[0] == final


def test_the_metrics_and_names_of_an_api_server(tmp_path, monkeypatch):
    tls = SimpleNamespace(getpeercert=lambda: {"subjectAltName": [("DNS", "api")]})
    monkeypatch.setattr(api_server, "administrators_context", answering(None))
    monkeypatch.setattr(api_server, "client_context", answering(SimpleNamespace()))
    monkeypatch.setattr(api_client, "send", answering(CLOSED, Answer(200, "up 1")))
    monkeypatch.setattr(api_server, "tls_socket", answering(CLOSED, contextlib.nullcontext(tls)))
    assert (api_server.metrics(tmp_path, SERVER), api_server.served_names(tmp_path, SERVER)) == ("up 1", ["api"])


def test_a_control_plane_is_not_taken_for_half_joined(node, monkeypatch):
    monkeypatch.setattr(membership, "classify", answering("half_joined"))
    monkeypatch.setattr(membership, "read_membership", answering({"state": "half_joined"}))
    monkeypatch.setattr(membership, "has_joined_as_control_plane", answering(False, True))
    assert membership.actual_membership(node("control_plane"), 10)["state"] == "control_plane"


class Etcd:
    """Three members, of which the first leads. One request, the nth, fails before or after its effect."""

    def __init__(self, nth=0, error="", effect=False):
        self.nth, self.error, self.effect = nth, error, effect
        self.members, self.leader, self.size, self.count = [1, 2, 3], 1, 2**30, 0

    def __call__(self, url, body):
        self.count += 1
        fails = self.count == self.nth
        answer = self.answer(url, body) if self.effect or not fails else None
        if fails:
            raise etcd.EtcdError(f"{url}: {self.error}")
        return answer

    def answer(self, url, body):
        action = url.rpartition("/")[2]
        if action == "remove":
            if int(body["ID"]) not in self.members:
                raise etcd.EtcdError(f"{url} answers 404: etcdserver: member not found")
            self.members.remove(int(body["ID"]))
        self.leader = int(body["targetID"]) if action == "transfer-leadership" else self.leader
        self.size = 1 if action == "defragment" else self.size
        members = [{"ID": one, "name": f"cp{one}", "clientURLs": [URLS[one - 1]]} for one in self.members]
        return {"health": "true", "members": members, "header": {"member_id": url.split(":")[1][-1]}, "leader": str(self.leader), "dbSize": self.size}


def moves(server, _root, clock):
    return leadership.move(server, URLS[:1], "cp1", [], False, clock.sleep, clock.monotonic)[0] and server.leader != 1


def removes(server, root, clock):
    return etcd_member.forget("cp3", None, 5, False, True, root, lambda _root: server, clock.sleep) and server.members == [1, 2]


def defragments(_server, _root, _clock):
    return etcd_defragment.work(URLS[:1], 100, 300, False, None)["after"] == 1


@pytest.mark.parametrize("effect", [False, True])
@pytest.mark.parametrize("error", [str(CLOSED), "[Errno 111] Connection refused", "answers 503: etcdserver: leader changed"])
@pytest.mark.parametrize("work", [moves, removes, defragments])
def test_any_one_request_to_etcd_may_fail(node, monkeypatch, clock, work, error, effect):
    root = node("control_plane")
    monkeypatch.setattr(etcd, "local_endpoints", answering(URLS[:1]))
    monkeypatch.setattr(etcd_defragment, "ROOT", root)

    def run(server):
        monkeypatch.setattr(etcd, "asker", lambda *_arguments: server)
        assert work(server, root, clock), f"request {server.nth}"
        return server.count

    for nth in range(1, run(Etcd()) + 1):
        run(Etcd(nth, error, effect))


def test_etcd_that_refuses_the_certificate_is_not_waited_for(clock):
    with pytest.raises(etcd.EtcdError):
        etcd.patient(Etcd(1, "[SSL: CERTIFICATE_VERIFY_FAILED] certificate has expired"))(f"{URLS[0]}/health", None)
    assert clock.now == 0


def test_the_members_of_an_external_etcd(monkeypatch):
    monkeypatch.setattr(etcd, "asker_with", lambda _context, _timeout: Etcd(1, str(CLOSED)))
    monkeypatch.setattr(external, "client", answering(None))
    assert external.read({"endpoints": URLS[:1]}, None)["problem"] is None
    assert etcd.first_healthy(Etcd(1, str(CLOSED)), URLS[:1]) == URLS[0]


def test_a_snapshot(tmp_path, monkeypatch):
    monkeypatch.setattr(etcd_snapshot, "_parts", answering(CLOSED, [b"data"]))
    monkeypatch.setattr(etcd_snapshot, "verify", answering(None))
    monkeypatch.setattr(etcd, "asker_with", lambda _context: Etcd(1, str(CLOSED)))
    monkeypatch.setattr(external, "client", answering(None))
    external.fetch_snapshot({"endpoints": URLS[:1]}, tmp_path / "a.db", 1, None)
    assert (tmp_path / "a.db").read_bytes() == b"data"


def test_a_closed_connection_is_no_permission_to_stop_a_member(node, monkeypatch):
    monkeypatch.setattr(etcd, "asker", lambda _root: Etcd(1, str(CLOSED)))
    assert last_check.why_needed(node("control_plane")) == last_check.SILENT


def test_an_upgraded_member_that_misses_a_check_keeps_its_version(node, monkeypatch):
    root = node("control_plane")
    old = old_manifests.read_manifests(root)
    (root / ETCD_MANIFEST).write_text("upgraded")
    monkeypatch.setattr(kubeadm_upgrade, "member_answers", answering(False, True))
    monkeypatch.setattr(kubeadm_upgrade, "wait_ready", answering(None))
    with pytest.raises(kubeadm_upgrade.Stopped):
        kubeadm_upgrade.stop("failed", Result(1, "", ""), root, old, {"ready_timeout": 180, "snapshot": ""})
    assert (root / ETCD_MANIFEST).read_text() == "upgraded"


STATISTICS = "# pxname,svname,status,scur\napi_servers,cp1,DRAIN,0\n"


@pytest.mark.parametrize("bad", ["", FileNotFoundError(), ConnectionRefusedError(), ConnectionResetError()])
def test_haproxy(run_module, monkeypatch, bad):
    monkeypatch.setattr(proxy_server, "ask", answering(bad, STATISTICS))
    assert run_module("proxy_server", check_mode=True, name="cp1", state="ready")["changed"] is True


def test_haproxy_that_stays_away(clock):
    with pytest.raises(Refused, match="does not report the state of cp1"):
        proxied_server.look(proxied_server.patient(answering(ConnectionRefusedError()), clock.sleep, clock.monotonic), "cp1")
    assert 30 <= clock.now < 31


def test_the_facts_of_a_haproxy_that_reloads(monkeypatch):
    monkeypatch.setattr(proxy_info.haproxy_socket, "ask", answering("", STATISTICS))
    monkeypatch.setattr(proxy_info, "backends", lambda text: [text])
    assert proxy_info.read_statistics("", "api_servers") == [STATISTICS]


def test_a_container_runtime(monkeypatch):
    starting = Result(1, "", "rpc error: code = Unknown desc = server is not initialized yet")
    listed = Result(0, json.dumps({"images": [{"repoTags": ["a:1"]}]}), "")
    assert kubeadm_images.present({"cri_socket": "unix:///a.sock"}, answering(starting, listed)) == {"a:1"}
    monkeypatch.setattr(bundle_images, "run", answering(Result(1, "", "ctr: failed to dial: context deadline exceeded"), Result(0, "table", "")))
    assert bundle_images.image_table(["ctr"]) == "table"
