# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every client of the Kubernetes API gets the same bad answers."""

from __future__ import annotations

import http.client
import json
import socket
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import waiter
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import dry_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import object_rewrite
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_client, api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import collectors
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import client as proof
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import reader

# For each answer, its status and message, and what kubectl 1.32 has printed when a server gave it.
ANSWERS = json.loads((Path(__file__).parents[2] / "fixtures/api_failures.json").read_text(encoding="utf-8"))
ERRORS = {"reset": ConnectionResetError(104, "Connection reset by peer"), "late": socket.timeout("The read operation timed out")}
WAITED = {"401": 90, "403": 90, "500": 90, "429": RESTART, "503": RESTART, "504": RESTART, "reset": RESTART, "late": RESTART}
SERVER, ROOT = ApiServer("127.0.0.1", 6443), Path("/nonexistent")
POD = "/api/v1/namespaces/a/pods/b"
DRY_RUN, EVICTION = "/api/v1/namespaces/a/pods?dryRun=All", f"{POD}/eviction"
DEAD_WEBHOOK = 'Internal error occurred: failed calling webhook "a": dial tcp 10.96.0.9:443: connect: connection refused'


class Server:
    """Gives a bad answer so many times, and then a good one. Time passes only in pauses."""

    def __init__(self):
        self.bad, self.times, self.asked, self.now = {}, 0, 0, 0.0

    def fail(self, answer, times=10**6):
        self.bad, self.times = {**ANSWERS[answer], "error": ERRORS.get(answer)} if isinstance(answer, str) else answer, times

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def answer(self):
        self.asked += 1
        return self.bad if self.asked <= self.times else {"status": 200, "message": "good"}

    def response(self):
        answer = self.answer()
        if answer.get("error"):
            raise answer["error"]
        return SimpleNamespace(status=answer["status"], read=json.dumps({"message": answer["message"]}).encode)

    def kubectl(self, *_arguments):
        words = self.answer().get("kubectl")
        return Result(1, "", words) if words else Result(0, "good", "")


@pytest.fixture(name="server")
def fixture_server(monkeypatch):
    server = Server()
    # Below all clients, so that no connection is opened.
    monkeypatch.setattr(http.client.HTTPConnection, "request", lambda *_arguments: None)
    monkeypatch.setattr(http.client.HTTPConnection, "getresponse", server.response)
    for modules, name, value in (
        ((waiter, api_client), "time", server),
        ((dry_run, object_rewrite, api_server, reader, collectors), "administrators_context", lambda _root: None),
        ((api_server, reader, collectors), "read_api_server", lambda _root: SERVER),
        ((api_server,), "client_context", lambda *_files: None),
        ((proof,), "chain_context", lambda *_given, **_named: SimpleNamespace()),
        ((dry_run,), "read_control_plane", lambda _root: SimpleNamespace(api_server=SERVER)),
    ):
        for module in modules:
            monkeypatch.setattr(module, name, value)
    return server


def rewriter(server):
    return object_rewrite.asker(SERVER, ROOT, waiter.Deadline(RESTART), server.sleep)


# How each is called, and its deadline; 0 for a single attempt.
CALLERS = {
    "kubectl": (lambda server: Kubectl("admin.conf", waiter.Deadline(RESTART), server.kubectl, server.sleep)("get", "--raw", POD), RESTART),
    "read of a drain": (lambda _server: dry_run.Api(dry_run.local_transport()).get(POD), RESTART),
    "patch of a drain": (lambda _server: dry_run.local_transport()("PATCH", POD, "{}", {}), RESTART),
    "deletion of a pod": (lambda _server: dry_run.local_transport()("DELETE", POD, "{}", {}), RESTART),
    "read of a rewrite": (lambda server: rewriter(server)("GET", POD, None), RESTART),
    "write of a rewrite": (lambda server: rewriter(server)("PUT", POD, {"kind": "Pod"}), RESTART),
    "metrics": (lambda _server: api_server.metrics(ROOT, SERVER), api_server.CUT),
    "creation": (lambda _server: dry_run.local_transport()("POST", "/api/v1/namespaces/a/pods", "{}", {}), 0),
    "readiness": (lambda _server: api_server.why_not_ready(ROOT, SERVER), 0),
    "denial": (lambda _server: api_server.denial(ROOT), 0),
    "own node": (lambda _server: api_server.read_own_node(ROOT, SERVER, "w1"), 0),
    "evidence for repair": (lambda _server: reader.read(ROOT, True), 0),
    "exporter": (lambda _server: list(collectors.procedure(ROOT)), 0),
    "proof": (lambda _server: proof.ask(SERVER, dict.fromkeys(("ca", "pair", "token", "server_name"), ""), proof.Request(POD)), 0),
}


@pytest.mark.parametrize("answer", WAITED)
@pytest.mark.parametrize("caller", CALLERS)
def test_all_callers_treat_an_answer_alike(server, caller, answer):
    call, deadline = CALLERS[caller]

    def succeeds():
        try:
            return "good" in str(call(server))
        except (Refused, KubectlError, object_rewrite.RewriteError, OSError):
            return False

    server.fail(answer, times=1)
    assert (succeeds(), server.asked) == ((True, 2) if deadline else (False, 1))
    server.fail(answer)
    server.now = 0.0
    assert not succeeds()
    limit = min(WAITED[answer], deadline)
    assert limit - min(3, limit / 5) <= server.now <= limit


@pytest.mark.parametrize("path", [DRY_RUN, EVICTION])
@pytest.mark.parametrize(
    ("status", "message"),
    [
        (429, "Cannot evict pod as it would violate the pod's disruption budget."),
        (500, "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."),
        (403, 'pods "b" is forbidden: violates PodSecurity "restricted"'),
        (403, 'pods is forbidden: User "system:node:w1" cannot create resource "pods"'),
        (401, 'admission webhook "a" denied the request'),
        (500, 'admission webhook "a" denied the request: etcdserver: no leader'),
        (500, DEAD_WEBHOOK),
        (504, "Timeout: request did not complete within requested timeout - context deadline exceeded"),
    ],
)
def test_what_admission_says_is_an_answer(server, path, status, message):
    server.fail({"status": status, "message": message})
    assert (dry_run.local_transport()("POST", path, "{}", {}).status, server.asked, server.now) == (status, 1, 0)


@pytest.mark.parametrize("path", [DRY_RUN, EVICTION])
@pytest.mark.parametrize("answer", ["401", "429", "503", "reset", "late", {"status": 500, "message": "etcdserver: leader changed"}])
def test_a_restart_is_no_answer_of_admission(server, path, answer):
    server.fail(answer, times=1)
    assert dry_run.local_transport()("POST", path, "{}", {}).status == 200


def test_the_name_of_a_resource_is_no_answer_of_a_webhook(server):
    server.fail({"status": 403, "message": 'User "kubernetes-admin" cannot list resource "validatingwebhookconfigurations"'}, times=1)
    assert dry_run.Api(dry_run.local_transport()).get("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations")


def test_a_path_that_was_refused_still_survives_a_restart(server):
    transport = dry_run.local_transport()
    server.fail("500")
    assert transport("GET", POD, None, {}).status == 500
    server.fail("reset", times=server.asked + 5)
    assert transport("GET", POD, None, {}).status == 200


@pytest.mark.parametrize("status", [429, 500])
def test_a_read_waits_for_a_conversion_webhook(server, status):
    server.fail({"status": status, "message": "conversion webhook for example.org/v1, Kind=Shop failed"}, times=3)
    assert dry_run.local_transport()("GET", POD, None, {}).status == 200
