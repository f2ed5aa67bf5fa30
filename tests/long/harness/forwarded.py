# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Traefik and an application behind forwarded ports, and clients on this machine, outside the cluster. None of them repeats a request."""

from __future__ import annotations

import contextlib
import csv
import hashlib
import http.client
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from string import Template
from typing import NamedTuple

from . import client, ingress, node_loss
from .commands import AS_ROOT, FILES, ROOT, STATE, CommandFailed, command, report
from .inventory import PREVIOUS, image_tag
from .lab import Needs
from .machines import CONTROL_PLANES, NETWORK, W1, W2
from .node_loss import NODES, VIP
from .waiting import meanwhile, wait_for

WORKERS, CLIENT, API_PORT = (W1, W2), f"{NETWORK.addresses}1", 16443
PORTS = [
    {"port": 80, "target_port": 30080, "proxy_protocol": True, "health_check": "/ping"},
    {"port": 443, "target_port": 30443, "proxy_protocol": True, "health_check": {"path": "/ping", "port": 30080}},
]
NEEDS = Needs({**node_loss.OFF, **PREVIOUS, "cluster_forwarded_ports": PORTS}, NODES)
# A pod on Traefik's own node serves these. A Deployment serves all other paths.
SMALL, LARGE = "/etc/hostname", "/agnhost"
REPOSITORY = "quorum.test/traefik"
# Traefik's certificate is self-signed.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE
ADMIN = """
import socket, sys
admin = socket.socket(socket.AF_UNIX)
admin.connect(sys.argv[1])
admin.sendall(sys.argv[2].encode() + b"\\n")
print(admin.makefile().read())
"""


def ask_haproxy(proxy, question, socket="/run/quorum-forwarder/admin.sock"):
    return proxy.python(ADMIN, socket, question).strip()


def image():
    return command(AS_ROOT, ROOT / ".venv/bin/python", "-m", "lab.addons.traefik", STATE / "bundles/cache", seconds=900).strip()


def manifest(name):
    values = {"image": f"{REPOSITORY}:{image_tag(image())}", "agnhost": ingress.IMAGE, "proxies": ",".join(node.address for node in CONTROL_PLANES)}
    return Template((FILES / f"forwarded/{name}.yaml").read_text()).substitute(values)


def provide(cluster):
    """Install what is missing, and wait until both workers serve."""
    for node in WORKERS:
        if REPOSITORY not in node.run("crictl", "images"):
            command(AS_ROOT, "sh", "-c", 'docker exec --interactive "$0" ctr --namespace=k8s.io images import - < "$1"', node.container, image())
    if "traefik" not in client.names("namespaces"):
        client.run_served_pods()
        client.kubectl("apply", "--filename=-", stdin=manifest("application") + manifest("traefik"))
    if cluster.inventory.inputs.get("cluster_forwarded_ports") != PORTS:
        cluster.inventory.update(cluster_forwarded_ports=PORTS)
        cluster.run("site")
    client.wait_for_pods()
    wait_for_backends(WORKERS)
    wait_for("answers of both workers", lambda: len({get(SMALL) for _ in range(8)}) == len(WORKERS), seconds=60)


def backends(proxy, port=80):
    rows = csv.DictReader(ask_haproxy(proxy, "show stat -1 4 -1").removeprefix("# ").splitlines())
    return {row["svname"]: row["status"] for row in rows if row["pxname"] == f"port_{port}"}


def wait_for_backends(nodes, proxies=CONTROL_PLANES, port=80):
    wanted = [{node.name: "UP" for node in nodes}] * len(proxies)
    wait_for(f"{nodes} behind port {port}", lambda: [backends(proxy, port) for proxy in proxies], accept=lambda seen: seen == wanted, seconds=120)


def holders(address=VIP):
    return [node for node in CONTROL_PLANES if node.run("ip", "-oneline", "address", "show", "to", address)]


def remains(proxy):
    """The forwarder's files and processes."""
    files = proxy.run("find", "/etc", "/usr/local", "/run", "-xdev", "-ignore_readdir_race", "-name", "*forwarde[rd]*").split()
    return files + [line for line in proxy.running("haproxy") if "forwarder" in line]


def connect(address=VIP, port=80):
    secure = port in (443, API_PORT)
    connection = http.client.HTTPSConnection(address, port, timeout=10, context=TLS) if secure else http.client.HTTPConnection(address, port, timeout=10)
    connection.connect()
    # Otherwise it would silently replace a connection that was closed.
    connection.auto_open = False
    return contextlib.closing(connection)


def ask(connection, path, **headers):
    connection.request("GET", path, headers=headers)
    response = connection.getresponse()
    if response.status != 200:
        raise http.client.HTTPException(f"status {response.status}")
    return response


def get(path="/hostname", address=VIP, port=80):
    try:
        with connect(address, port) as connection:
            return ask(connection, path).read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        raise CommandFailed(f"{time.strftime('%T')} {address}:{port}{path}: {error!r}") from None


class Request(NamedTuple):
    start: float
    end: float
    error: str


def outages(requests):
    """For each group of failed or slow requests: for how long requests failed, or a client that keeps trying had no answer."""
    groups, answered = [], requests[-1].end
    for one in reversed(requests):
        answered = answered if one.error else min(answered, one.end)
        if one.error or one.end - one.start > 0.2:
            if not groups or groups[-1][-1][0].start - one.start > 5:
                groups.append([])
            groups[-1].append((one, answered - one.start))
    for group in reversed(groups):
        failed = [one.start for one, _wait in group if one.error] or [0]
        yield max(max(failed) - min(failed), *(wait for _one, wait in group))


@contextlib.contextmanager
def requesting(path, answer):
    """Twenty new connections a second, however long each takes. Every fifth has TLS. The list is filled when the block ends."""

    def timed(port):
        began, error = time.time(), ""
        try:
            assert get(path, port=port).startswith(answer)
        except CommandFailed as failed:
            error = str(failed)
        return Request(began, time.time(), error)

    def send(ended):
        sent = []
        with ThreadPoolExecutor(max_workers=200) as threads:
            while not ended.wait(0.05):
                sent.append(threads.submit(timed, 80 if len(sent) % 5 else 443))
        requests.extend(sorted(one.result() for one in sent))
        failed, times = [one.error for one in requests if one.error], [one.end - one.start for one in requests if not one.error]
        report(f"{len(failed)} of {len(requests)} requests failed; {sum(one > 1 for one in times)} took over 1 s, the slowest {max(times, default=0):.2f} s")
        report(f"outages: {' '.join(f'{one:.2f}' for one in outages(requests)) or 'none'}", *failed[:40])
        assert times

    requests = []
    with meanwhile(send):
        yield requests


@contextlib.contextmanager
def losing_no_request():
    with requesting("/hostname", "served-") as requests:
        yield
    assert not [one.error for one in requests if one.error]


@contextlib.contextmanager
def downloading(node):
    """A slow download through this worker lasts as long as the block, and is complete."""
    (pod,) = client.names("pods", "--namespace=served-pods", "--selector=app=files", f"--field-selector=spec.nodeName={node}")
    with contextlib.ExitStack() as opened:
        connections = (opened.enter_context(connect()) for _ in range(20))
        connection = next(one for one in connections if ask(one, SMALL).read().decode().strip() == pod)
        whole, received = hashlib.sha256(ask(connection, LARGE).read()), hashlib.sha256()
        response = ask(connection, LARGE)

        def trickle(ended):
            while not ended.wait(1):
                received.update(response.read(16384))

        with meanwhile(trickle):
            yield
        assert response.length > 48 << 20, "the rest might come from the sockets' buffers"
        received.update(response.read())
    assert received.digest() == whole.digest()


@contextlib.contextmanager
def api_undisturbed():
    """One connection to the API lasts, the VIP stays, and the API's HAProxy is not even reloaded."""

    def state():
        return holders(), [{one.pid for one in node.processes() if (one.unit, one.program) == ("haproxy.service", "haproxy")} for node in CONTROL_PLANES]

    def use(ended):
        while not ended.wait(1):
            ask(connection, "/version").read()

    before = state()
    assert all(before[1])
    with connect(port=API_PORT) as connection, meanwhile(use):
        yield
    assert state() == before
