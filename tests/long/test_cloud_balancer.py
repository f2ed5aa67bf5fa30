# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance behind the lab's models of three providers' load balancers.

All stand before one cluster at once, on ports of one machine. Each has a second port with a check of /readyz, which knows nothing
of the health reporter: so the same run shows what that check loses. Runs watch only the endpoint, so that is the slowest one. In the reboot, traffic lingers
for as long as on AWS. In the other tests it ends sooner, and yet later than an API server can delay its shutdown.
"""

from __future__ import annotations

import base64
import collections
import contextlib
import http.client
import ssl
import time

import pytest
import yaml
from harness import client, machines, renewal
from harness.checks import assert_idle, assert_no_request_lost, assert_version
from harness.commands import AS_ROOT, command, report
from harness.inventory import PREVIOUS, VERSION
from harness.lab import BALANCED, BALANCER, REPORTER, add_balancer
from harness.machines import CONTROL_PLANES, CP2, CP3, W1
from harness.waiting import in_parallel, meanwhile, wait_for

NODES = (*CONTROL_PLANES, W1)
BUDGET = 40
INPUTS = {**BALANCED, "cluster_node_loss_budget": BUDGET, "cluster_orderly_shutdown": True}
READYZ, TCP = {"check_port": 0, "path": "/readyz"}, {"check_port": 0, "path": ""}
GCP, AWS, ALIBABA = {"provider": "gcp", "linger": 20}, {"provider": "aws", "linger": 12}, {"provider": "alibaba", "linger": 0}
PORTS = {
    "gcp": {"port": 6443, **GCP, **REPORTER},
    "aws": {"port": 7443, **AWS, **REPORTER},
    "alibaba": {"port": 8443, **ALIBABA, **REPORTER},
    "gcp, readyz": {"port": 6444, **GCP, **READYZ},
    "aws, readyz": {"port": 7444, **AWS, **READYZ},
    "alibaba, TCP": {"port": 8444, **ALIBABA, **TCP},
}
WITH_REPORTER = ("gcp", "aws", "alibaba")
MARK = "/run/quorum-renewal/out-of-service"


@pytest.fixture
def cloud(request, lab, bare_cluster):
    """The tests share one cluster, in the order of this file. A parameter is the seconds for which traffic lingers, where it does."""
    if lab.must_build(__name__):
        lab.clear()
        machines.create(*NODES)
        # The test of the load balancer would take the other ports' checks for the endpoint's.
        add_balancer(bare_cluster, **PORTS["gcp"])
        bare_cluster.inventory.reset({**PREVIOUS, **INPUTS}, NODES)
        built = bare_cluster.run("site").says(r"The load balancer's health check: notices a failure after about [1-4]\d s")
        report(*built.lines("^[✓!] The load balancer's"))
    assert_idle(NODES)
    linger = getattr(request, "param", 0)
    endpoint, *further = ({**one, "linger": one["linger"] and (linger or one["linger"])} for one in PORTS.values())
    add_balancer(bare_cluster, **endpoint, further=further)
    wait_for("every backend on every port", unused_backends, accept=lambda unused: not unused, seconds=90)
    return bare_cluster


def unused_backends():
    rules = BALANCER.run("iptables", "-t", "nat", "-S", "LAB-BALANCER-IN").splitlines()
    members = [node for node in CONTROL_PLANES if node.exists("/etc/kubernetes/admin.conf")]
    pairs = [(one["port"], node.address) for one in PORTS.values() for node in members]
    return [(port, address) for port, address in pairs if not any(f"--dport {port} " in rule and f" {address}:" in rule for rule in rules)]


@pytest.fixture
def context(cloud, tmp_path):
    config = yaml.safe_load(client.serving().read("/etc/kubernetes/admin.conf"))
    user = config["users"][0]["user"]
    (tmp_path / "client.pem").write_bytes(base64.b64decode(user["client-certificate-data"]) + base64.b64decode(user["client-key-data"]))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"]).decode())
    context.load_cert_chain(tmp_path / "client.pem")
    return context


def ask(port, context, ended):
    """Read an object three times a second, each time on a new connection, and never repeat. Returns the count of each result."""
    results, end = collections.Counter(), time.monotonic() + 1800
    while not ended.wait(0.3) and time.monotonic() < end:
        with contextlib.closing(http.client.HTTPSConnection(BALANCER.address, port, context=context, timeout=10)) as connection:
            try:
                connection.request("GET", "/api/v1/namespaces/default")
                result = connection.getresponse().status
            except (OSError, http.client.HTTPException) as error:
                result = type(error).__name__
        results[result if result == 200 else f"{time.strftime('%T')} {result}"] += 1
    return results


def ask_on_one_connection(port, context, ended):
    """Read once a second, as a controller does. Like client-go, it connects again if the server has closed the connection. Returns each error and duration."""
    results, end = [], time.monotonic() + 1800

    def read():
        connection.request("GET", "/api/v1/namespaces/default")
        response = connection.getresponse()
        response.read()
        return "" if response.status == 200 else f"status {response.status}"

    with contextlib.closing(http.client.HTTPSConnection(BALANCER.address, port, context=context, timeout=60)) as connection:
        while not ended.wait(1) and (began := time.monotonic()) < end:
            try:
                try:
                    error = read()
                except (ConnectionResetError, BrokenPipeError, ssl.SSLEOFError):
                    connection.close()
                    error = read()
            except (OSError, http.client.HTTPException) as failed:
                connection.close()
                error = type(failed).__name__
            results.append((error and f"{time.strftime('%T')} {error}", time.monotonic() - began))
    return results


@contextlib.contextmanager
def losing_no_request_on_open_connections(context):
    """Nine connections, so that each control plane is likely to have one."""
    ports = [PORTS[name]["port"] for name in WITH_REPORTER] * 3
    with meanwhile(lambda ended: in_parallel(lambda port: ask_on_one_connection(port, context, ended), ports)) as asking:
        yield
    errors, durations = zip(*(result for results in asking.result() for result in results))
    lost = list(filter(None, errors))
    report(f"open connections: {len(lost)} of {len(errors)} requests lost {lost[:6]}, the slowest took {max(durations):.1f} s")
    assert not lost


@contextlib.contextmanager
def losing_requests_only_with_readyz(context):
    with meanwhile(lambda ended: in_parallel(lambda one: ask(one["port"], context, ended), PORTS.values())) as asking:
        yield
    results = dict(zip(PORTS, asking.result()))
    lost = {name: {what: count for what, count in counts.items() if what != 200} for name, counts in results.items()}
    report(*(f"{name}: {sum(lost[name].values())} of {sum(counts.values())} requests lost {list(lost[name])[:6]}" for name, counts in results.items()))
    assert {name: lost[name] for name in WITH_REPORTER} == dict.fromkeys(WITH_REPORTER, {})
    assert min(counts[200] for counts in results.values()) > 100
    assert any(lost.values()), "nothing is lost with readyz either, so the run shows nothing"


@pytest.mark.parametrize("cloud", [119], indirect=True)
def test_reboot_of_a_control_plane(cloud, context):
    """Not by --limit: behind a load balancer, only workers measure."""
    CP2.write("/run/reboot-required", "")
    with losing_no_request_on_open_connections(context), losing_requests_only_with_readyz(context):
        run = cloud.run("reboot")
    assert_no_request_lost(run)
    assert not CP2.exists("/run/reboot-required") and not CP2.exists(MARK)
    assert (6443, CP2.address) not in unused_backends()


def test_shutdown_outside_the_playbooks(cloud, context):
    began = time.time()
    try:
        with losing_no_request_on_open_connections(context), losing_requests_only_with_readyz(context):
            machines.docker("stop", "--time=360", CP3.container, seconds=400)
            time.sleep(20)
    finally:
        machines.disconnect()
        machines.power_on(CP3)
        report(journal := CP3.run("journalctl", "--unit=quorum-shutdown.service", f"--since=@{began:.0f}"))
    assert "The load balancer has left this host" in journal
    client.wait_for_readiness(CP3, "True")


def test_a_worker_stays_ready_when_its_control_plane_loses_power(cloud):
    def used():
        """The load balancer keeps the client's port."""
        sockets = W1.run("ss", "-Htnp", "state", "established", "dst", BALANCER.address).splitlines()
        ports = [line.split()[2].rpartition(":")[2] for line in sockets if '"kubelet"' in line]
        return [node for node in CONTROL_PLANES for port in ports if node.run("ss", "-Htn", "state", "established", "dst", f"{BALANCER.address}:{port}")]

    before = client.ready_condition(client.nodes()[W1.name])
    lost = wait_for("the kubelet's connection", used, seconds=30)[0]
    # Without the cable, no reset leaves the machine.
    command(AS_ROOT, "lab/cable", "off", lost.container)
    try:
        machines.power_off(lost)
        # A new controller manager starts its timers again.
        client.wait_for_readiness(lost, "Unknown", seconds=3 * BUDGET)
        time.sleep(BUDGET / 2)
        after = client.ready_condition(client.nodes()[W1.name])
    finally:
        machines.disconnect()
        machines.power_on(lost)
    assert (after["status"], after["lastTransitionTime"]) == ("True", before["lastTransitionTime"])
    client.wait_for_readiness(lost, "True")


def test_upgrade(cloud, context):
    cloud.inventory.describe(INPUTS)
    with losing_no_request_on_open_connections(context), losing_requests_only_with_readyz(context):
        run = cloud.run("upgrade")
    assert_no_request_lost(run)
    assert_version(VERSION, NODES)
    assert not [node for node in CONTROL_PLANES if node.exists(MARK)]


def test_remove_node(cloud, context):
    with losing_no_request_on_open_connections(context), losing_requests_only_with_readyz(context):
        run = cloud.run("remove_node", remove="cp3")
    assert_no_request_lost(run)
    assert client.names("nodes") == ["cp1", "cp2", "w1"]


def test_a_control_plane_joins_again_and_its_timer_renews(cloud, context):
    cloud.inventory.describe({**INPUTS, "cluster_renewal_schedule": "daily"})
    cloud.run("site")
    began = time.time()
    renewal.age(CP3, days_left=25)
    with losing_no_request_on_open_connections(context), losing_requests_only_with_readyz(context):
        CP3.run("systemctl", "start", "--no-block", "quorum-renewal.service")
        wait_for("the renewal", lambda: "The renewal is complete" in renewal.journal(CP3, began), seconds=400, pause=3)
    report(journal := renewal.journal(CP3, began))
    assert "The load balancer has left this host" in journal and "Restarted: etcd" in journal and "The load balancer uses this host" in journal
