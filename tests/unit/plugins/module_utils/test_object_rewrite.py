# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects that are written anew while others work on them."""

from __future__ import annotations

import base64
import http.server
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.object_rewrite import PAGE, RewriteError, advice, asker, rewrite, rewrite_all
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer

from builders.authority import authority, served


class Server:
    """An API server with objects of one resource, each by its path; answers are worded as those of Kubernetes 1.37."""

    def __init__(self, count: int, base: str = "/api/v1", resource: str = "secrets") -> None:
        self.base, self.resource = base, resource
        self.versions = {f"{base}/namespaces/team{number % 3}/{resource}/s{number:03}": 1 for number in range(count)}
        self.written: list[str] = []
        self.asked: list[str] = []
        self.changes: dict[str, str] = {}
        """What somebody else does with an object before it is written: `change` or `delete`."""
        self.compacted = False

    def item(self, path: str) -> dict[str, Any]:
        parts = path.split("/")
        return {"metadata": {"name": parts[-1], "namespace": parts[-3], "resourceVersion": str(self.versions[path])}, "data": {"a": "Yg=="}}

    def __call__(self, method: str, path: str, body: Any) -> tuple[int, dict[str, Any]]:
        self.asked.append(f"{method} {path}")
        if path == "/apis/example.org":
            return 200, {"kind": "APIGroup", "preferredVersion": {"groupVersion": "example.org/v1beta1", "version": "v1beta1"}}
        url = urlsplit(path)
        if url.path == f"{self.base}/{self.resource}":
            return self.page(parse_qs(url.query))
        if method == "PUT" and self.changes.get(path):
            if self.changes.pop(path) == "delete":
                del self.versions[path]
            else:
                self.versions[path] += 1
        if path not in self.versions:
            return 404, {"kind": "Status", "message": f'{self.resource} "{path.rpartition("/")[2]}" not found'}
        if method == "GET":
            return 200, {"kind": "Secret", "apiVersion": "v1", **self.item(path)}
        assert (body["kind"], body["data"]) == ("Secret", {"a": "Yg=="})
        if body["metadata"]["resourceVersion"] != str(self.versions[path]):
            return 409, {"kind": "Status", "message": "the object has been modified; please apply your changes to the latest version and try again"}
        self.versions[path] += 1
        self.written.append(path)
        return 200, body

    def page(self, query: dict[str, list[str]]) -> tuple[int, dict[str, Any]]:
        begin, limit = int(query.get("continue", ["0"])[0]), int(query["limit"][0])
        if begin and self.compacted:
            self.compacted = False
            return 410, {"kind": "Status", "message": "The provided continue parameter is too old", "metadata": {"continue": str(begin)}}
        paths = list(self.versions)
        rest = {"continue": str(begin + limit)} if len(paths) > begin + limit else {}
        return 200, {"kind": "SecretList", "apiVersion": "v1", "metadata": {"resourceVersion": "9", **rest}, "items": [
            self.item(path) for path in paths[begin : begin + limit]]}


def test_every_object_is_written_once_a_page_at_a_time() -> None:
    server = Server(2 * PAGE + 1)
    server.compacted = True
    assert rewrite(server, "secrets") == 2 * PAGE + 1
    assert server.written == list(server.versions)
    assert sum(line.startswith("GET /api/v1/secrets?limit=50") for line in server.asked) == 4


def test_what_others_change_is_read_again_and_what_they_delete_is_gone() -> None:
    server = Server(4)
    changed, deleted = list(server.versions)[1:3]
    server.changes = {changed: "change", deleted: "delete"}
    rewrite(server, "secrets")
    assert sorted(server.written) == sorted(server.versions) and len(server.written) == 3


def test_a_resource_of_a_group_is_asked_for_by_its_preferred_version() -> None:
    server = Server(1, "/apis/example.org/v1beta1", "widgets")
    assert rewrite(server, "widgets.example.org") == 1 and len(server.written) == 1


def test_what_is_refused_is_named() -> None:
    def refuses(method: str, path: str, body: Any) -> tuple[int, dict[str, Any]]:
        return (200, Server(1).page({"limit": ["50"]})[1]) if method == "GET" else (403, {"message": "admission webhook says no"})

    with pytest.raises(RewriteError, match="^/api/v1/namespaces/team0/secrets/s000: admission webhook says no$"):
        rewrite(refuses, "secrets")
    with pytest.raises(RewriteError, match=r"^/api/v1/secretz\?limit=50: the server could not find"):
        rewrite(lambda *_asked: (404, {"message": "the server could not find the requested resource"}), "secretz")


def test_a_resource_that_went_with_its_operator_keeps_no_key_alive() -> None:
    server = Server(1)

    def lacks_widgets(method: str, path: str, body: Any) -> tuple[int, dict[str, Any]]:
        return (404, {"message": "the server could not find the requested resource"}) if path.startswith("/apis") else server(method, path, body)

    assert rewrite_all(lacks_widgets, ["secrets", "widgets.example.org"], ["widgets.example.org"]) == {"secrets": 1}
    with pytest.raises(RewriteError, match="^/apis/example.org: the server could not find"):
        rewrite_all(lacks_widgets, ["widgets.example.org"], [])


@pytest.fixture(name="answers")
def tls_server(tmp_path: Path) -> Iterator[tuple[ApiServer, list[tuple[int, bytes] | None]]]:
    """A server that gives these answers in turn, and none for None."""
    answers: list[tuple[int, bytes] | None] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:  # the name is http.server's
            answer = answers.pop(0)
            if answer is None:
                self.close_connection = True
                return
            self.send_response(answer[0])
            self.send_header("Content-Length", str(len(answer[1])))
            self.end_headers()
            self.wfile.write(answer[1])

        def log_message(self, *_arguments: Any) -> None:  # nobody reads it
            pass

    ours = authority("kubernetes")
    pki = tmp_path / "etc/kubernetes/pki"
    pki.mkdir(parents=True)
    (pki / "ca.crt").write_text(ours.pem)
    (tmp_path / "server.pem").write_text(served("kube-apiserver", ours, ["127.0.0.1"]))
    # kubeadm writes the certificate before the key.
    key, begin, certificate = served("kubernetes-admin", ours, []).partition("-----BEGIN CERTIFICATE-----")
    embedded = [base64.b64encode(text.encode()).decode() for text in (begin + certificate, key)]
    (pki.parent / "admin.conf").write_text(f"users:\n- user:\n    client-certificate-data: {embedded[0]}\n    client-key-data: {embedded[1]}\n")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.pem")
    context.load_verify_locations(cadata=ours.pem)
    context.verify_mode = ssl.CERT_REQUIRED
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield ApiServer("127.0.0.1", server.server_address[1]), answers
        server.shutdown()


def test_what_passes_is_asked_again(tmp_path: Path, answers: tuple[ApiServer, list[tuple[int, bytes] | None]]) -> None:
    server, given = answers
    given += [(503, b"shutting down"), None, (500, b"etcdserver: leader changed"), (200, b'{"kind": "SecretList"}'), (404, b'{"message": "not found"}')]
    ask = asker(server, tmp_path, Deadline(60), sleep=lambda _seconds: None)
    assert ask("GET", "/api/v1/secrets", None) == (200, {"kind": "SecretList"})
    assert ask("GET", "/api/v1/secretz", None) == (404, {"message": "not found"})
    given += [(404, b"404 page not found\n")]
    assert rewrite_all(ask, ["widgets.example.org"], ["widgets.example.org"]) == {}
    given += [(503, b"shutting down")]
    with pytest.raises(RewriteError, match=r"/api/v1/secrets had no answer within 0 seconds \(503: shutting down\)"):
        asker(server, tmp_path, Deadline(0))("GET", "/api/v1/secrets", None)


@pytest.mark.parametrize("dry_run", [False, True])
def test_the_404_of_a_missing_namespace_is_not_a_deleted_object(dry_run: bool) -> None:
    server = Server(2)

    def orphans(method: str, path: str, body: Any) -> tuple[int, dict[str, Any]]:
        if method == "GET":
            return server(method, path, body)
        assert path.endswith("?dryRun=All") is dry_run
        return 404, {"message": f'namespaces "{body["metadata"]["namespace"]}" not found'}

    with pytest.raises(RewriteError, match='s000: namespaces "team0" not found; .*s001: namespaces "team1" not found$') as refusal:
        rewrite(orphans, "secrets", dry_run)
    assert "`kubectl create namespace team1`" in advice(str(refusal.value))


def test_a_dead_webhook_is_not_awaited_for_an_hour(tmp_path: Path, answers: tuple[ApiServer, list[tuple[int, bytes] | None]]) -> None:
    (server, given), slept = answers, []
    given += [(500, b'{"message": "Internal error occurred: failed calling webhook"}')] * 4
    status, answer = asker(server, tmp_path, Deadline(3600, lambda: 10.0 * len(slept)), slept.append)("GET", "/api/v1/secrets", None)
    assert (status, given) == (500, []) and "Repair that webhook" in advice(answer["message"])
