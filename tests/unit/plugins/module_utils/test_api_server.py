# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an API server is ready, asked of a real TLS server."""

from __future__ import annotations

import base64
import hashlib
import http.server
import shutil
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, CA_CERTIFICATE, KUBELET_CERTIFICATE, ApiServer

from builders.needs import need

NOT_READY = "[+]ping ok\n[-]etcd failed: reason withheld\n[-]shutdown failed: reason withheld\nreadyz check failed\n"


class Server(http.server.ThreadingHTTPServer):
    """Answers with what it holds."""

    status = 200
    body = "ok"
    context: ssl.SSLContext | None = None


class Handler(http.server.BaseHTTPRequestHandler):
    """Answers /readyz, /metrics and asks after one node."""

    server: Server

    def do_GET(self) -> None:
        self.send_response(self.server.status if self.path in ("/readyz", "/metrics", "/api/v1/nodes/cp1") else 404)
        self.end_headers()
        self.wfile.write(self.server.body.encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


def certificate(directory: Path, name: str, san: str) -> None:
    need("openssl")
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test", "-days", "1"]
        + ["-addext", f"subjectAltName={san}", "-keyout", str(directory / f"{name}.key"), "-out", str(directory / f"{name}.crt")],
        check=True,
        capture_output=True,
    )


@pytest.fixture(name="server")
def start_server(tmp_path: Path) -> Iterator[Server]:
    certificate(tmp_path, "server", "IP:127.0.0.1")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.crt", tmp_path / "server.key")
    server = Server(("127.0.0.1", 0), Handler)
    server.context = context
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    trust(tmp_path, "server")
    yield server
    server.shutdown()
    server.server_close()


def trust(root: Path, name: str) -> None:
    (root / CA_CERTIFICATE).parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(root / f"{name}.crt", root / CA_CERTIFICATE)


def at(server: Server, address: str = "127.0.0.1") -> ApiServer:
    return ApiServer(address, server.server_address[1])


def test_ready(server: Server, tmp_path: Path) -> None:
    assert api_server.why_not_ready(tmp_path, at(server)) is None


def test_the_configurations_that_it_works_with(server: Server, tmp_path: Path) -> None:
    """In the words of metrics_test.go in pkg/server/options/authenticationconfig/metrics of k8s.io/apiserver v0.37.2."""
    itself, known = "14f9d63e669337ac6bfda2e2162915ee6a6067743eddd4e5c374b572f951ff37", hashlib.sha256(b"read").hexdigest()
    server.body = (
        f'apiserver_authentication_config_controller_automatic_reloads_total {{apiserver_id_hash="sha256:{itself}",status="success"}} 1\n'
        "# TYPE apiserver_authentication_config_controller_last_config_info gauge\n"
        f'apiserver_authentication_config_controller_last_config_info{{apiserver_id_hash="sha256:{itself}",hash="sha256:{known}"}} 1\n'
    )
    # Nobody but the administrator is let in.
    administrator = {part: base64.b64encode((tmp_path / f"server.{part}").read_bytes()).decode() for part in ("crt", "key")}
    (tmp_path / ADMIN_KUBECONFIG).write_text(f"    client-certificate-data: {administrator['crt']}\n    client-key-data: {administrator['key']}\n")
    assert server.context
    server.context.load_verify_locations(tmp_path / "server.crt")
    server.context.verify_mode = ssl.CERT_REQUIRED
    (tmp_path / "file").write_text("read")
    assert api_server.has_read(tmp_path, at(server), [tmp_path / "file"])
    (tmp_path / "file").write_text("changed")
    assert not api_server.has_read(tmp_path, at(server), [tmp_path / "file"])
    server.status = 403
    with pytest.raises(OSError, match="/metrics answers 403"):
        api_server.metrics(tmp_path, at(server))


def test_not_ready_says_what_fails(server: Server, tmp_path: Path) -> None:
    server.status, server.body = 500, NOT_READY
    reason = api_server.why_not_ready(tmp_path, at(server))
    assert reason is not None
    assert reason.endswith("/readyz answers 500: etcd failed: reason withheld, shutdown failed: reason withheld")


def test_forbidden_shows_the_answer(server: Server, tmp_path: Path) -> None:
    server.status, server.body = 403, "anonymous access is off\n"
    assert (api_server.why_not_ready(tmp_path, at(server)) or "").endswith("answers 403: anonymous access is off")


def test_a_stranger_is_not_believed(server: Server, tmp_path: Path) -> None:
    certificate(tmp_path, "other", "IP:127.0.0.1")
    trust(tmp_path, "other")
    assert "certificate verify failed" in (api_server.why_not_ready(tmp_path, at(server)) or "")


def test_another_name_is_not_believed(server: Server, tmp_path: Path) -> None:
    assert "certificate" in (api_server.why_not_ready(tmp_path, at(server, "localhost")) or "")


def test_the_client_shows_its_certificate_when_there_is_one(server: Server, tmp_path: Path) -> None:
    certificate(tmp_path, "client", "DNS:client")
    for part in ("crt", "key"):
        shutil.copy(tmp_path / f"client.{part}", tmp_path / f"{api_server.CLIENT}.{part}")
    assert server.context is not None
    server.context.load_verify_locations(tmp_path / "client.crt")
    server.context.verify_mode = ssl.CERT_REQUIRED
    assert api_server.why_not_ready(tmp_path, at(server)) is None
    (tmp_path / f"{api_server.CLIENT}.crt").unlink()
    assert "does not answer" in (api_server.why_not_ready(tmp_path, at(server)) or "")


def test_nobody_there(server: Server, tmp_path: Path) -> None:
    assert "does not answer" in (api_server.why_not_ready(tmp_path, ApiServer("127.0.0.1", 1)) or "")


def test_no_ca(server: Server, tmp_path: Path) -> None:
    (tmp_path / CA_CERTIFICATE).unlink()
    assert "does not answer" in (api_server.why_not_ready(tmp_path, at(server)) or "")


@pytest.mark.parametrize(
    ("status", "body", "name", "node"),
    [
        (200, '{"kind": "Node", "metadata": {"name": "cp1"}}', "cp1", {"kind": "Node", "metadata": {"name": "cp1"}}),
        (200, '{"kind": "Node"}', "cp2", None),
        (403, '{"kind": "Status"}', "cp1", None),
        (200, "not json", "cp1", None),
    ],
)
def test_own_node_is_asked_for_as_its_kubelet(server: Server, tmp_path: Path, status: int, body: str, name: str, node: object) -> None:
    certificate(tmp_path, "client", "DNS:client")
    pem = tmp_path / KUBELET_CERTIFICATE
    pem.parent.mkdir(parents=True)
    pem.write_text((tmp_path / "client.crt").read_text() + (tmp_path / "client.key").read_text())
    assert server.context is not None
    server.context.load_verify_locations(tmp_path / "client.crt")
    server.context.verify_mode = ssl.CERT_REQUIRED
    server.status, server.body = status, body
    assert api_server.read_own_node(tmp_path, at(server), name) == node
    pem.unlink()
    assert api_server.read_own_node(tmp_path, at(server), name) is None


def test_wait_ends_when_it_is_ready(server: Server, tmp_path: Path) -> None:
    server.status = 500
    threading.Timer(0.5, lambda: setattr(server, "status", 200)).start()
    start = time.monotonic()
    assert api_server.wait_ready(tmp_path, at(server), timeout=600) is None
    assert time.monotonic() - start < 300


def test_wait_is_bounded(server: Server, tmp_path: Path) -> None:
    server.status = 500
    assert "answers 500" in (api_server.wait_ready(tmp_path, at(server), timeout=0.3) or "")


def test_the_names_that_are_served(server: Server, tmp_path: Path) -> None:
    """Also where the name by which it is asked is none of them."""
    assert api_server.served_names(tmp_path, at(server, "localhost")) == ["127.0.0.1"]


def test_the_names_of_a_stranger_are_not_believed(server: Server, tmp_path: Path) -> None:
    certificate(tmp_path, "other", "IP:127.0.0.1")
    trust(tmp_path, "other")
    with pytest.raises(OSError, match="certificate verify failed"):
        api_server.served_names(tmp_path, at(server))


@pytest.mark.parametrize(("mounted", "enough"), [(None, False), (15, False), (16, True), (19, True)])
def test_the_volumes_of_static_pods_are_counted(tmp_path, monkeypatch, mounted, enough):
    """Of the captured pods, the static ones have 16 hostPath volumes, and kube-proxy has two more."""
    series = 'volume_manager_total_volumes{plugin_name="kubernetes.io/host-path",state="%s_state_of_world"} %d\n'
    answers = {
        "/pods": (Path(__file__).parents[2] / "fixtures/node/kubelet-pods.json").read_text(),
        "/metrics": (series % ("actual", mounted) if mounted else "") + series % ("desired", 19),
    }
    monkeypatch.setattr(api_server, "_ask_kubelet", lambda _root, _address, path, _timeout: answers[path])
    assert api_server.has_mounted_host_paths(tmp_path, "198.18.64.13") is enough
    answers["/pods"] = ""
    assert not api_server.has_mounted_host_paths(tmp_path, "198.18.64.13")
