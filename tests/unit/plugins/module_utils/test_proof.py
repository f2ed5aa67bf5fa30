# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparing an API server's answers before and after a change. The long test `together_harm` does it with real ones."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import time

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import running
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation import retired
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ApiServer
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import canary, comparison, credentials
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.client import NO_ANSWER, Reply
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import ADMINISTRATOR, OLDER_TOKEN, POD

from builders.kubeadm_settings import MANIFEST, manifest

OWN, PEER = ApiServer("192.0.2.11", 6443), ApiServer("192.0.2.12", 6443)
UNAUTHORIZED, FORBIDDEN = Reply(401, {"message": "Unauthorized"}), Reply(403, {"message": "forbidden"})
WEBHOOK = Reply(500, {"message": 'Internal error occurred: failed calling webhook "all.example.org"'})


def token(**claims):
    return ".".join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in (claims, {"exp": time.time() + 600, **claims}, {}))


def credential(text="", **more):
    return {"ca": "", "server_name": "kubernetes", "pair": "", "token": text, "expires": time.time() + 600, "file": "", **more}


OLD_TOKEN, NEW_TOKEN = token(iss="old"), token(iss="new")


def healthy(asking, request):
    if request == comparison.WHO_AM_I:
        return Reply(201, {"kind": "SelfSubjectReview", "status": {"userInfo": {"username": "pod" if asking["token"] else "admin", "groups": ["all"]}}})
    if request == credentials.TOKEN_REQUEST:
        return Reply(201, {"status": {"token": NEW_TOKEN}})
    if asking["token"]:
        return FORBIDDEN
    return Reply(200, {"kind": "Node", "metadata": {"uid": "1"}} if request.path == "/api/v1/nodes/cp1" else {})


def baseline(peers=(PEER,), **of_token):
    clients = {ADMINISTRATOR: credential(), OLDER_TOKEN: credential(OLD_TOKEN, **of_token)}
    answers = {
        name: {text: comparison._meaning(healthy(one, request)) for text, request in comparison.questions(name, "cp1", ["reads the API batch/v1"]).items()}
        for name, one in clients.items()
    }
    return {"node": "cp1", "credentials": clients, "answers": answers, "peers": [peer.address for peer in peers]}


def differences(monkeypatch, changed, before):
    """`changed` returns a reply that is not the healthy one."""
    monkeypatch.setattr(comparison, "ask", lambda server, asking, *requests: [changed(server, asking, one) or healthy(asking, one) for one in requests])
    return comparison.described(comparison.differences(OWN, before, 6443))


@pytest.mark.parametrize(
    ("changed", "said"),
    [
        (lambda server, asking, request: None, ""),
        (
            lambda server, asking, request: server == OWN and asking["token"] == OLD_TOKEN and UNAUTHORIZED,
            "\n- a service account token from before the change asks who it is: 401 Unauthorized (before: pod)",
        ),
        (
            lambda server, asking, request: server == PEER and asking["token"] == NEW_TOKEN and UNAUTHORIZED,
            "\n- a token that it issues now is sent to the API server at 192.0.2.12: 401 Unauthorized (before: success)",
        ),
        (
            lambda server, asking, request: server == OWN and request.path == "/api/v1/nodes/cp1" and Reply(200, {"kind": "Node", "metadata": {"uid": "2"}}),
            "\n- admin.conf reads the Node cp1: UID 2 (before: UID 1)"
            "\n- a service account token from before the change reads the Node cp1: UID 2 (before: forbidden)",
        ),
        (
            lambda server, asking, request: "proxy/healthz" in request.path and UNAUTHORIZED,
            "\n- admin.conf reaches the kubelet, as for logs: 401 Unauthorized (before: success)",
        ),
        (
            lambda server, asking, request: server == OWN and request.path == "/apis/batch/v1" and Reply(404, {}),
            "\n- admin.conf reads the API batch/v1: 404 (before: success)",
        ),
        (
            lambda server, asking, request: server == OWN and "/pods" in request.path and Reply(201, {"kind": "Pod", **request.body}),
            "\n- admin.conf creates a pod like kube-proxy's in a dry run: it gets no token (before: success)",
        ),
        # The pod network of a rebooted node may need minutes.
        (lambda server, asking, request: server == OWN and "/pods" in request.path and WEBHOOK, ""),
        # What all servers answer alike has another cause, and another server that is down excuses and proves nothing.
        (lambda server, asking, request: request.method == "PATCH" and WEBHOOK, ""),
        (lambda server, asking, request: server == PEER and Reply(NO_ANSWER, {}), ""),
        (
            lambda server, asking, request: Reply(NO_ANSWER, {}) if server == PEER else "secrets" in request.path and FORBIDDEN,
            "\n- admin.conf lists Secrets: 403 forbidden (before: success)",
        ),
    ],
)
def test_only_what_the_change_has_caused_is_a_difference(monkeypatch, changed, said):
    assert differences(monkeypatch, changed, baseline()) == said


def test_an_upgrade_may_remove_a_beta_api():
    metrics = {"group": "metrics.k8s.io", "version": "v1beta1", "service": {"name": "metrics-server"}}
    specs = [metrics, {"version": "v1"}, {"group": "batch", "version": "v1"}, {"group": "batch", "version": "v1beta1"}]
    assert comparison._of_apis(Reply(200, {"items": [{"spec": one} for one in specs]})) == ["reads the API batch/v1", "reads the API metrics.k8s.io/v1beta1"]


def test_the_only_control_plane_may_lack_a_webhook_but_not_a_permission(monkeypatch):
    assert differences(monkeypatch, lambda server, asking, request: request.method == "PATCH" and WEBHOOK, baseline(())) == ""
    assert "writes a Lease" in differences(monkeypatch, lambda server, asking, request: request.method == "PATCH" and FORBIDDEN, baseline(()))


@pytest.mark.parametrize("gone", [{"expires": 0}, {"file": "/nonexistent/token"}])
def test_a_credential_that_nobody_has_any_more_does_not_count(monkeypatch, gone):
    assert differences(monkeypatch, lambda server, asking, request: asking["token"] == OLD_TOKEN and UNAUTHORIZED, baseline((), **gone)) == ""


@pytest.mark.parametrize(
    ("reply", "for_seconds", "lasts", "took"), [(UNAUTHORIZED, 2, False, 2), (UNAUTHORIZED, 99, True, 3), (WEBHOOK, 50, False, 50), (WEBHOOK, 99, True, 60)]
)
def test_no_single_answer_decides(reply, for_seconds, lasts, took):
    pauses = []
    found = comparison.lasting(lambda: [comparison.Difference(POD, "asks", "", reply)] * (sum(pauses) < for_seconds), pauses.append, lambda: sum(pauses))
    assert (bool(found), sum(pauses)) == (lasts, took)


def test_an_aggregated_api_has_a_minute_to_learn_of_a_new_ca():
    pauses, rejected = [], comparison.Difference(ADMINISTRATOR, "reads the API metrics.k8s.io/v1beta1", "success", UNAUTHORIZED)
    assert (comparison.lasting(lambda: [rejected], pauses.append, lambda: sum(pauses)), sum(pauses)) == ([rejected], 60)


@pytest.mark.needs("root")
@pytest.mark.parametrize(("peers", "asked"), [((PEER,), [PEER.address]), ((), [])])
def test_a_repeated_visit_does_not_take_the_changed_server_as_right(monkeypatch, tmp_path, peers, asked):
    (tmp_path / API_SERVER_MANIFEST).parent.mkdir(parents=True)
    (tmp_path / API_SERVER_MANIFEST).write_text(MANIFEST)
    servers = []
    monkeypatch.setattr(comparison, "read_node_name", lambda root: "cp1")
    monkeypatch.setattr(credentials, "of_kubeconfigs", lambda root: {ADMINISTRATOR: credential()})
    monkeypatch.setattr(comparison, "_take", lambda server, *_rest: servers.append(server.address) or baseline(peers))
    assert comparison.record(tmp_path) and comparison.record(tmp_path)
    assert servers[1:] == asked
    assert (tmp_path / comparison.RECORD).stat().st_mode & 0o777 == 0o600


def test_the_canary_has_the_settings_of_the_manifest_and_gets_no_traffic():
    text = manifest("--audit-log-path=/var/log/audit.log", args=["--v=4"], env=[{"name": "HTTPS_PROXY", "value": "http://proxy:3128"}])
    flags = dict(word.split("=", 1) for word in canary.arguments(text, ApiServer("127.0.0.1", 40000)))
    wanted = {"--bind-address": "127.0.0.1", "--secure-port": "40000", "--endpoint-reconciler-type": "none", "--audit-log-path": "-", "--v": "4"}
    assert wanted.items() | {("--authorization-mode", "Node,RBAC")} <= flags.items()
    assert canary.environment(text) == {"HTTPS_PROXY": "http://proxy:3128"}


@pytest.mark.parametrize(("needed", "available", "limit"), [(1, 1 << 20, "262144KiB"), (1 << 20, 2 << 20, "1048576KiB"), (1 << 20, 3 << 19, None)])
def test_the_canary_keeps_its_garbage_only_in_spare_memory(needed, available, limit):
    assert canary.garbage_collection(needed, available) == ({"GOGC": "off", "GOMEMLIMIT": limit} if limit else {})


def test_the_canary_finds_a_file_where_the_host_has_it():
    text = manifest("--token-auth-file=/etc/kubernetes/enc/tokens", "--cert-dir=/etc/kubernetes/encore", volume=True)
    flags = canary.arguments(text.replace("      path: /etc/kubernetes/enc\n", "      path: /srv/keys\n"), OWN)
    assert {"--token-auth-file=/srv/keys/tokens", "--cert-dir=/etc/kubernetes/encore", "--client-ca-file=/etc/kubernetes/pki/ca.crt"} <= set(flags)


@pytest.mark.parametrize("failures", [1, 3])
def test_the_canarys_writes_are_undone_or_the_run_stops(monkeypatch, failures):
    def listed(*names):
        return Reply(200, {"items": [{"metadata": {"name": name, "labels": {}}, "spec": {}} for name in names]})

    def answer(request):
        if request.method == "POST":
            created.append(request.body["metadata"]["name"])
        return WEBHOOK if request.method == "POST" and len(created) <= failures else listed("v1.")

    created = []
    monkeypatch.setattr(canary, "ask", lambda server, asking, *requests: list(map(answer, requests)))
    monkeypatch.setattr(canary, "attempts", lambda *_limits: range(3))
    with pytest.raises(comparison.Harmful, match="could not be undone: 500") if failures == 3 else contextlib.nullcontext():
        with canary.undoing_its_writes(OWN, credential(), listed("v1.", "v1.apps"), Reply(200, {"data": {}})):
            pass
    assert created == ["v1.apps"] * min(failures + 1, 3)


@pytest.mark.needs("linux", "choom")
def test_the_canary_ends_with_its_block_or_after_its_time():
    with running(["sleep", "100"], {}, 100) as is_running:
        assert is_running()
    assert not is_running()
    with running(["sleep", "100"], {}, 0.1) as is_running:
        assert wait_until(lambda: not is_running(), Deadline(60), 0.05)


def test_a_rotation_ends_only_the_tokens_of_its_old_key():
    ders = {side: b"\x30\x03" + side.encode() for side in ("old", "new")}
    keys = {side: f"-----BEGIN PUBLIC KEY-----\n{base64.b64encode(der).decode()}\n-----END PUBLIC KEY-----\n" for side, der in ders.items()}
    tokens = {side: credential(token(kid=base64.urlsafe_b64encode(hashlib.sha256(ders[side]).digest()).decode().rstrip("="))) for side in keys}
    assert list(retired._ending(tokens, {side: {"service_account": key} for side, key in keys.items()})) == ["old"]
    assert retired._ending(tokens, {"old": {"etcd": ""}, "new": {"etcd": ""}}) == {}
