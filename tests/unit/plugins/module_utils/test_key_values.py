# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real etcd whose JSON gateway does not work. Runs with the etcd of each of the lab's bundles."""

from __future__ import annotations

import contextlib
import socket
import subprocess
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.lab.schemas.release import program
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external, grpc_call, key_values
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.collectors import etcd_samples

BUNDLE = (Path(__file__).parents[4] / "lab/.state/bundle").resolve()
BUNDLES = sorted({BUNDLE, *BUNDLE.parent.glob("1.*[0-9]")})
GATEWAYS = {"works": None, "authentication": 400, "server certificate": 503, "off": 404}
FILES = {"caFile": "/ca.crt", "certFile": "/client.crt", "keyFile": "/client.key"}


@pytest.fixture(autouse=True)
def impatient(monkeypatch):
    monkeypatch.setattr(key_values, "PATIENCE", 0)


@pytest.fixture(scope="module", params=BUNDLES, ids=lambda bundle: bundle.name)
def programs(request, tmp_path_factory):
    scratch = tmp_path_factory.mktemp("etcd")
    return [str(program(request.param, name, scratch, "etcd")) for name in ("etcd", "etcdctl")]


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def issue(root, name, usage=""):
    request = f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -keyout {name}.key -out {name}.crt"
    signed = f" -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext extendedKeyUsage={usage}" if usage else ""
    subprocess.run((request + signed).split(), cwd=root, check=True, capture_output=True)


@contextlib.contextmanager
def running(root, gateway, server, control):
    """Yields kubeadm's etcd.external, and etcdctl. The etcd has another cluster below /registry."""
    issue(root, "ca")
    issue(root, "client", "clientAuth")
    issue(root, "server", "serverAuth" if gateway == "server certificate" else "serverAuth,clientAuth")
    url = f"https://127.0.0.1:{free_port()}"
    command = f"--listen-client-urls={url} --advertise-client-urls={url} --listen-peer-urls=http://127.0.0.1:{free_port()} --client-cert-auth"
    command += f" --trusted-ca-file=ca.crt --cert-file=server.crt --key-file=server.key --enable-grpc-gateway={gateway != 'off'}"

    def etcdctl(words, stdin=b""):
        client = f"--endpoints={url} --cacert=ca.crt --cert=client.crt --key=client.key --dial-timeout=60s --command-timeout=60s"
        subprocess.run([control, *client.split(), *words.split()], cwd=root, check=True, input=stdin)

    with subprocess.Popen([server, *command.split()], cwd=root, stderr=subprocess.DEVNULL) as process:
        try:
            assert wait_until(lambda: etcd.is_healthy(etcd.asker_with(external.client(FILES, root)), [url]), Deadline(120), 0.2)
            etcdctl(f"put /registry/{external.AUTHENTICATION} another-ca")
            grants = ("role add api", "role grant-permission api --prefix readwrite /r", "user add client --no-password", "user grant-role client api")
            for words in (*grants, "user add root --no-password", "auth enable") if gateway == "authentication" else ():
                etcdctl(words)
            yield {**FILES, "endpoints": [url]}, etcdctl
        finally:
            process.kill()


def guard(named, root, prefix, *ignored):
    external.refuse_another_cluster({"etcd": {"external": named}, "apiServer": {"extraArgs": [{"name": "etcd-prefix", "value": prefix}]}}, root, *ignored)


def assert_snapshots(named, root, gateway, monkeypatch):
    (url,), context = named["endpoints"], external.client(named, root)
    if gateway == "authentication":
        with pytest.raises(etcd_snapshot.SnapshotError, match="snapshot answers 400"):
            etcd_snapshot.fetch(url, root / "etcd.db", context)
        return
    announced = []
    monkeypatch.setattr(etcd_snapshot, "require_room", lambda _directory, size, _copies: announced.append(size))
    monkeypatch.setattr(grpc_call, "WINDOW", 2**17)
    assert [etcd_snapshot.fetch(url, root / "etcd.db", context, 20).size] == announced
    assert announced[0] > 20 * grpc_call.WINDOW
    if gateway == "works":
        monkeypatch.setattr(grpc_call, "PREFACE", b"This is no request of HTTP/2\r\n\r\n")
        assert etcd_snapshot.fetch(url, root / "etcd.db", context).size >= announced[0]


@pytest.mark.needs("bundle", "openssl")
@pytest.mark.parametrize("gateway", GATEWAYS)
def test_etcd_is_read_whatever_its_gateway_does(tmp_path, monkeypatch, gateway, programs):
    with running(tmp_path, gateway, *programs) as (named, etcdctl):
        ask = etcd.asker_with(external.client(named, tmp_path), 30)
        with pytest.raises(etcd.EtcdError, match=f"answers {GATEWAYS[gateway]}") if GATEWAYS[gateway] else contextlib.nullcontext():
            etcd.list_members(ask, named["endpoints"])
        with pytest.raises(Refused, match="^etcd has the data of another Kubernetes cluster"):
            guard(named, tmp_path, "/registry")
        guard(named, tmp_path, "/registry2")
        if gateway == "authentication":
            with pytest.raises(Refused, match="cannot be read: .*answers 400.*without permission"):
                guard(named, tmp_path, "/forbidden")
        assert next(etcd_samples(ask, named["endpoints"]))[:2] == ("etcd_has_leader", True)

        large = {f"/rows/{number}": bytes(range(256)) * 4000 for number in range(3)}
        for key, value in {**large, "/rows0": b"beside"}.items():
            etcdctl(f"put {key}", value)
        monkeypatch.setattr(key_values, "PAGE", 2)
        assert list(key_values.Reader(named["endpoints"], lambda: external.client(named, tmp_path)).below("/rows")) == list(large.items())
        assert_snapshots(named, tmp_path, gateway, monkeypatch)
    assert next(etcd_samples(ask, named["endpoints"]))[:2] == ("etcd_has_leader", False)


def test_an_etcd_that_does_not_answer_is_not_taken_for_empty(tmp_path):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        named = {"endpoints": [f"http://127.0.0.1:{closed.getsockname()[1]}"]}
        with pytest.raises(Refused, match="cannot be read: .*Connection refused.* add ExternalEtcdVersion to cluster_ignore_preflight_errors"):
            guard(named, tmp_path, "/registry", ["all"])
        guard(named, tmp_path, "/registry", ["externaletcdversion"])
