# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program by which control planes approve the certificates that kubelets request."""

from __future__ import annotations

import base64
import copy
import importlib.util
import io
import ipaddress
import json
import ssl
import subprocess
import threading
from collections.abc import Iterator, Mapping, Sequence
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from builders.needs import need

ROOT = Path(__file__).parents[3]
SOURCE = ROOT / "roles" / "kubelet_certificates" / "files" / "kubelet_certificates.py"
SPEC = importlib.util.spec_from_file_location("kubelet_certificates_program", SOURCE)
assert SPEC is not None and SPEC.loader is not None
program: Any = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(program)

# Made by Go's crypto/x509 as client-go has it make the kubelet's (generateCSR in util/certificate/certificate_manager.go).
KUBELETS = (ROOT / "tests" / "unit" / "fixtures" / "certificates" / "kubelet_serving.csr").read_text()
API_SERVER_NAMES = frozenset({"cp1", "kubernetes", "kubernetes.default", "api.lab.test", "10.96.0.1", "198.18.64.10", "198.18.64.11"})
NODE: dict[str, Any] = {
    "metadata": {"name": "w1", "labels": {"kubernetes.io/hostname": "w1"}},
    "status": {
        "addresses": [
            {"type": "InternalIP", "address": "198.18.64.21"},
            {"type": "InternalIP", "address": "fd00::21"},
            {"type": "Hostname", "address": "w1"},
        ]
    },
}

OTHER: dict[str, Any] = {"metadata": {"name": "w2", "labels": {}}, "status": {"addresses": [{"type": "InternalIP", "address": "198.18.64.22"}]}}


def request(pem: str = KUBELETS, **differs: Any) -> dict[str, Any]:
    """A CertificateSigningRequest as an API server of 1.37.2 lists it."""
    spec = {
        "request": base64.b64encode(pem.encode()).decode(),
        "signerName": "kubernetes.io/kubelet-serving",
        "usages": ["digital signature", "server auth"],
        "username": "system:node:w1",
        "groups": ["system:nodes", "system:authenticated"],
        **differs,
    }
    return {"metadata": {"name": "csr-5w2kq", "uid": "0d3f", "resourceVersion": "812"}, "spec": spec, "status": {}}


def made(
    names: Sequence[str] = ("w1",),
    addresses: Sequence[str] = ("198.18.64.21", "fd00::21"),
    subject: Sequence[tuple[x509.ObjectIdentifier, str]] = ((NameOID.ORGANIZATION_NAME, "system:nodes"), (NameOID.COMMON_NAME, "system:node:w1")),
    others: Sequence[x509.GeneralName] = (),
    extensions: Sequence[x509.ExtensionType] = (),
) -> str:
    """A request like a kubelet's, but for what differs."""
    general = [*map(x509.DNSName, names), *(x509.IPAddress(ipaddress.ip_address(address)) for address in addresses), *others]
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([x509.NameAttribute(kind, value) for kind, value in subject]))
    for extension in [*([x509.SubjectAlternativeName(general)] if general else []), *extensions]:
        builder = builder.add_extension(extension, critical=False)
    return builder.sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()


def why_not(asked: Mapping[str, Any], *nodes: Mapping[str, Any]) -> str:
    reason: str = program.why_not(asked["spec"], {node["metadata"]["name"]: node for node in nodes or (NODE, OTHER)}, API_SERVER_NAMES)
    return reason


def test_a_kubelets_request() -> None:
    assert why_not(request()) == "" == why_not(request(made()))
    # A key of RSA is used for one thing more.
    assert why_not(request(usages=["server auth", "digital signature", "key encipherment"])) == ""


@pytest.mark.parametrize(
    ("asked", "reason"),
    [
        (request(signerName="kubernetes.io/kube-apiserver-client"), "its signer is kubernetes.io/kube-apiserver-client"),
        (request(username="jane"), "jane is no node"),
        (request(groups=["system:authenticated"]), "system:node:w1 is no node"),
        (request(username="system:node:w2"), "system:node:w2 asks for a certificate of system:node:w1, system:nodes"),
        (request(usages=["digital signature", "client auth"]), "its usages are digital signature, client auth"),
        (request(usages=["digital signature", "server auth", "client auth"]), "its usages are digital signature, server auth, client auth"),
        (request("rubbish"), "its request is not a kubelet's: it is not one PEM block of a certificate request"),
        (request(KUBELETS + KUBELETS), "its request is not a kubelet's: it is not one PEM block of a certificate request"),
        (request(request="ü"), "its request is not a kubelet's"),
        (request(made(names=["w1", "kubernetes"])), "system:node:w1 asks for 198.18.64.21, fd00::21, kubernetes, w1, and its Node has 198.18.64.21"),
        (request(made(addresses=["198.18.64.21"])), "system:node:w1 asks for 198.18.64.21, w1, and its Node has"),
        (request(made(names=["w1", "fd00::21"], addresses=["198.18.64.21"])), "system:node:w1 asks for 198.18.64.21, fd00::21, w1, and its Node has"),
        (request(made(names=[], addresses=[])), "its request is not a kubelet's: it asks for more than"),
        (request(made(others=[x509.RFC822Name("root@example.org")])), "its request is not a kubelet's: it asks for more than"),
        (request(made(extensions=[x509.BasicConstraints(ca=True, path_length=None)])), "its request is not a kubelet's: it asks for more than"),
        (
            request(made(subject=[(NameOID.ORGANIZATION_NAME, "system:masters"), (NameOID.COMMON_NAME, "system:node:w1")])),
            "system:node:w1 asks for a certificate of system:node:w1, system:masters",
        ),
        (
            request(
                made(subject=[*((NameOID.ORGANIZATION_NAME, name) for name in ("system:nodes", "system:masters")), (NameOID.COMMON_NAME, "system:node:w1")])
            ),
            "system:node:w1 asks for a certificate of system:node:w1, system:nodes, system:masters",
        ),
        (request(made(subject=[(NameOID.COMMON_NAME, "system:node:w1")])), "system:node:w1 asks for a certificate of system:node:w1, without organisation"),
        (
            request(made(subject=[(NameOID.ORGANIZATION_NAME, "system:nodes"), *[(NameOID.COMMON_NAME, f"system:node:{name}") for name in ("w1", "w2")]])),
            "its request is not a kubelet's: it asks for more than",
        ),
        (
            request(made(subject=[(NameOID.ORGANIZATION_NAME, "system:nodes"), (NameOID.COMMON_NAME, "system:node:w1"), (NameOID.SURNAME, "x")])),
            "its request is not a kubelet's: it asks for more than",
        ),
    ],
)
def test_what_is_not_approved(asked: dict[str, Any], reason: str) -> None:
    assert why_not(asked).startswith(reason)


def test_a_node_that_is_not_there() -> None:
    assert why_not(request(), OTHER) == "there is no Node w1"


def test_a_worker_that_takes_itself_for_the_api_server() -> None:
    """A kubelet writes the addresses of its Node itself, and nobody but an administrator its label of a control plane."""
    node = copy.deepcopy(NODE)
    node["status"]["addresses"][2]["address"] = "kubernetes"
    asked = request(made(names=["kubernetes"]))
    assert why_not(asked, node) == "system:node:w1 asks for kubernetes, which the API server has as well"
    node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = ""
    assert why_not(asked, node) == ""


@pytest.mark.parametrize(
    ("name", "address", "reason"),
    [
        ("API.lab.test", "fd00::21", "api.lab.test, which the API server has"),
        ("api.lab.test.", "fd00::21", "api.lab.test, which the API server has"),
        ("*.lab.test", "fd00::21", "a name with a wildcard"),
        ("w1", "::ffff:10.96.0.1", "10.96.0.1, which the API server has"),
    ],
)
def test_a_worker_that_spells_the_api_server_in_another_way(name: str, address: str, reason: str) -> None:
    node = copy.deepcopy(NODE)
    node["status"]["addresses"][1]["address"], node["status"]["addresses"][2]["address"] = address, name
    assert reason in why_not(request(made(names=[name], addresses=["198.18.64.21", address])), node)


def test_a_node_that_takes_itself_for_another() -> None:
    node = copy.deepcopy(NODE)
    node["status"]["addresses"][0]["address"] = "198.18.64.22"
    asked = request(made(addresses=["198.18.64.22", "fd00::21"]))
    assert why_not(asked, node) == ""
    assert why_not(asked, node, OTHER) == "system:node:w1 asks for 198.18.64.22, which the Node w2 has as well"


class Cluster:
    """An API server with one Node and some requests, which answers as one of 1.37.2 does."""

    def __init__(self, *requests: dict[str, Any]) -> None:
        self.requests = {one["metadata"]["name"]: one for one in requests}
        self.token = "secret"
        self.faster = False

    def answer(self, method: str, path: str, headers: Mapping[str, str], body: bytes) -> tuple[int, Any]:
        if headers["Authorization"] != f"Bearer {self.token}":
            return 401, {"message": "Unauthorized"}
        if path == "/api/v1/nodes":
            return 200, {"items": [NODE, OTHER]}
        assert path.startswith("/apis/certificates.k8s.io/v1/certificatesigningrequests")
        if method == "GET" and "fieldSelector=spec.signerName%3Dkubernetes.io%2Fkubelet-serving" in path:
            return 200, {"metadata": {"resourceVersion": "813"}, "items": list(self.requests.values())}
        if self.faster:
            return 409, {"message": "the object has been modified"}
        written = json.loads(body)
        assert (written["kind"], path.rpartition("/")[2]) == ("CertificateSigningRequest", "approval")
        self.requests[written["metadata"]["name"]] = written
        return 200, written


@pytest.fixture
def serve(tmp_path: Path) -> Iterator[Any]:
    """Let a cluster answer over TLS, and return what asks it."""
    need("openssl")
    key, certificate = tmp_path / "tls.key", tmp_path / "tls.crt"
    made_by = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=kube-apiserver", "-days", "1"]
    subprocess.run([*made_by, "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate], check=True, capture_output=True)
    servers = []

    def start(cluster: Cluster) -> Any:
        class Handler(BaseHTTPRequestHandler):
            def log_message(self, format: str, *args: Any) -> None:  # noqa: A002
                pass

            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, told = cluster.answer(self.command, self.path, dict(self.headers), body)
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(told).encode())

            do_PUT = do_GET

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        servers.append(server)
        client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        client.load_verify_locations(certificate)
        return program.Api(f"https://127.0.0.1:{server.server_address[1]}", "secret", client)

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


def conditions(cluster: Cluster, name: str = "csr-5w2kq") -> list[str]:
    return [condition["type"] for condition in cluster.requests[name].get("status", {}).get("conditions", [])]


def test_what_is_right_is_approved_and_the_rest_stays_pending(serve: Any, capsys: pytest.CaptureFixture[str]) -> None:
    stranger = request(made(names=["w1", "x\nroot"]))
    stranger["metadata"]["name"] = "csr-other"
    cluster = Cluster(request(), stranger)
    approver = program.Approver(serve(cluster), API_SERVER_NAMES)
    assert approver.look() == ("813", True) == approver.look()
    assert (conditions(cluster), conditions(cluster, "csr-other")) == (["Approved"], [])
    # What is left is said once, on one line.
    said = capsys.readouterr().out.splitlines()
    assert said[0] == "csr-5w2kq is approved, for system:node:w1"
    assert len(said) == 2 and said[1].startswith("csr-other is not approved: system:node:w1 asks for 198.18.64.21, fd00::21, w1, x root, and its Node has")


def test_another_control_plane_was_faster(serve: Any, capsys: pytest.CaptureFixture[str]) -> None:
    cluster = Cluster(request())
    cluster.faster = True
    approver = program.Approver(serve(cluster), API_SERVER_NAMES)
    # It is looked at again soon.
    assert approver.look() == ("813", True)
    assert capsys.readouterr().out == ""
    cluster.requests["csr-5w2kq"]["status"] = {"conditions": [{"type": "Approved", "status": "True"}]}
    assert approver.look() == ("813", False)


def test_a_new_request_ends_the_wait_and_an_approval_does_not() -> None:
    events = iter([b'{"type": "MODIFIED"}\n', b'{"type": "DELETED"}\n', b'{"type": "ADDED"}\n', b'{"type": "MODIFIED"}\n'])

    class Answer(io.BytesIO):
        status = 200

        def __iter__(self) -> Any:
            return events

    asked: list[str] = []

    class Api:
        def open(self, method: str, path: str, seconds: float) -> Answer:
            asked.append(path)
            return Answer()

    program.Approver(Api(), API_SERVER_NAMES).wait("813", 300)
    assert list(events) == [b'{"type": "MODIFIED"}\n']
    assert asked[0].endswith("&watch=1&resourceVersion=813&timeoutSeconds=300")


def test_a_token_that_is_not_known_any_more_ends_the_program(serve: Any) -> None:
    cluster = Cluster(request())
    cluster.token = "another"
    with pytest.raises(program.Refused, match="answers 401 to /apis/certificates.k8s.io/v1/certificatesigningrequests: .*Unauthorized"):
        program.work(program.Approver(serve(cluster), API_SERVER_NAMES), program.time.monotonic() + 60)


def test_an_api_server_that_does_not_answer_is_waited_for(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    pauses: list[float] = []
    monkeypatch.setattr(program.time, "sleep", pauses.append)
    monkeypatch.setattr(program.time, "monotonic", lambda: float(len(pauses)))
    program.work(program.Approver(program.Api("https://127.0.0.1:1", "", ssl.create_default_context()), frozenset()), 3.0)
    assert len(pauses) == 3
    assert capsys.readouterr().out == "the API server beside this does not answer: [Errno 111] Connection refused\n"


def test_another_ca_ends_the_program() -> None:
    class Distrusting:
        def get(self, path: str) -> None:
            raise ssl.SSLCertVerificationError(path)

    with pytest.raises(ssl.SSLCertVerificationError):
        program.work(program.Approver(Distrusting(), frozenset()), program.time.monotonic() + 10)
