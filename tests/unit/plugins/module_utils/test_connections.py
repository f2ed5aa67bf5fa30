# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP and TLS connections, and etcd's client on top of them, against a server on the loopback address that returns what it received."""

from __future__ import annotations

import http.server
import json
import ssl
import threading

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import connections
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd

from builders.authority import authority, served

OURS = authority("etcd-ca")


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        echo = json.dumps([self.command, self.path, sent, self.headers.get("Content-Type") if sent else None])
        status, text = {"/busy": (503, "no leader\n"), "/text": (200, "not JSON")}.get(self.path, (200, echo))
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_GET

    def log_message(self, *_arguments):
        pass


@pytest.fixture(name="port")
def server_that_requires_a_certificate(tmp_path):
    (tmp_path / etcd.ETCD_PKI).mkdir(parents=True)
    (tmp_path / etcd.ETCD_PKI / "ca.crt").write_text(OURS.pem)
    pem = served("member", OURS, ["127.0.0.1"])
    for name in (etcd.CLIENT_CERTIFICATE, etcd.CLIENT_KEY):
        (tmp_path / name).write_text(pem)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / etcd.CLIENT_CERTIFICATE)
    context.load_verify_locations(cadata=OURS.pem)
    context.verify_mode = ssl.CERT_REQUIRED
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Echo) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_address[1]
        server.shutdown()


def test_etcd_gets_a_post_even_of_an_empty_body_and_never_through_a_proxy(port, tmp_path, monkeypatch):
    monkeypatch.setenv("https_proxy", f"http://127.0.0.1:{port}")
    monkeypatch.setenv("no_proxy", "")
    ask = etcd.asker(tmp_path)
    assert ask(f"https://127.0.0.1:{port}/v3/cluster/member/list", {}) == ["POST", "/v3/cluster/member/list", "{}", "application/json"]
    assert ask(f"https://127.0.0.1:{port}/health?serializable=true", None) == ["GET", "/health?serializable=true", "", None]


@pytest.mark.parametrize(
    ("url", "said"),
    [
        ("https://127.0.0.1:{}/busy", "/busy answers 503: no leader$"),
        ("https://127.0.0.1:{}/text", "/text: Expecting value"),
        ("https://localhost:{}/", "CERTIFICATE_VERIFY_FAILED"),
        ("http://127.0.0.1:{}/", "^http://127.0.0.1"),
        ("unix://socket/health", "^unix://socket/health: "),
    ],
)
def test_every_failure_is_an_error_of_etcd(port, tmp_path, url, said):
    with pytest.raises(etcd.EtcdError, match=said):
        etcd.asker(tmp_path)(url.format(port), None)


def test_a_chain_is_verified_whatever_the_name(port, tmp_path):
    context = connections.chain_context(OURS.pem)
    context.load_cert_chain(tmp_path / etcd.CLIENT_CERTIFICATE)
    with connections.tls_socket("127.0.0.1", port, context, 3, "other.example.org") as secured:
        assert secured.getpeercert()["subjectAltName"] == (("IP Address", "127.0.0.1"),)
    with pytest.raises(ssl.SSLCertVerificationError):
        connections.request("127.0.0.1", port, "/", connections.chain_context(authority("other").pem), 3)


def test_without_verification_the_client_certificate_is_still_presented(port, tmp_path):
    (tmp_path / etcd.ETCD_PKI / "ca.crt").write_text(authority("other").pem)
    assert connections.request("127.0.0.1", port, "/busy", connections.unverified(etcd.client(tmp_path)), 3) == (503, "no leader\n")
    with pytest.raises(connections.FAILURES):
        connections.request("127.0.0.1", port, "/", connections.unverified(), 3)
