# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster whose certificates are valid for minutes is left to its timers. The first tests are stages of one cluster's life."""

from __future__ import annotations

import json
import re
import time

import pytest
from harness import client, machines, services
from harness.checks import assert_healthy, assert_no_request_lost
from harness.commands import report
from harness.lab import Needs
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, ETCD1, W1
from harness.renewal import issue, journal
from harness.waiting import wait_for

NODES = (*CONTROL_PLANES, W1)
# The timer also renews the certificate that a kubelet has signed itself.
INPUTS = {"cluster_kubelet_serving_certificates": False, "cluster_metrics_networks": [services.SERVER.address]}
DEDICATED = {"cluster_renewal_schedule": "daily", "cluster_etcd_topology": "dedicated", "cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
DEDICATED_NODES = (CP1,)
# Seconds.
LIFETIME = 480
# This allows 90 seconds for a turn. If all were due at once, the third would still wait at its last chance, 180 seconds later.
# These are due 75 seconds apart, and later rounds keep the distance of a turn.
FIRST_LIFETIMES = ((CP3, LIFETIME - 300), (CP1, LIFETIME - 150))
PLAYBOOK = "tests/long/files/renewal_timer.yml"
PKI = "/etc/kubernetes/pki"
LEASE = {
    "apiVersion": "coordination.k8s.io/v1",
    "kind": "Lease",
    "metadata": {"name": "quorum.kubeadm", "namespace": "kube-system"},
    "spec": {"holderIdentity": "the test"},
}


def etcd_process(node):
    (pid,) = (one.pid for one in node.processes() if one.program == "etcd")
    return pid


def measure(cluster, step, **variables):
    servers = {node.name: node.address for node in CONTROL_PLANES}
    return cluster.run(PLAYBOOK, step=step, measured_api_servers=servers, measured_ca_certificate=CP1.read(f"{PKI}/ca.crt"), **variables)


@pytest.fixture(name="timed")
def with_journals(lab, bare_cluster):
    if lab.must_build("renewal_timer"):
        lab.build(bare_cluster, Needs(INPUTS, NODES))
    began = time.time()
    yield bare_cluster
    running = machines.existing(machines.NETWORK, "--filter=status=running")
    journals = "".join(journal(node, began) for node in NODES if node.container in running)
    report(*sorted(journals.splitlines()))
    assert not re.search(r"PRIVATE KEY|[A-Za-z0-9+/]{60}|Traceback", journals)


def test_the_cluster_outlives_two_lifetimes(timed):
    timed.run("monitoring", monitoring_output=timed.logs)
    services.start_prometheus(timed.logs / "kubernetes")
    measure(timed, "start", lifetime=LIFETIME)
    for node, seconds in FIRST_LIFETIMES:
        issue(node, seconds)
    began = time.time()
    # A kubelet signs its own for a year.
    W1.write("/var/lib/kubelet/pki/kubelet.crt", CP1.read(f"{PKI}/apiserver.crt"))
    while time.time() < began + 2 * LIFETIME:
        for node in NODES:
            assert not re.search("failed|out of turn|Traceback", journal(node, began)), node
        for node in CONTROL_PLANES:
            assert node.status("openssl", "x509", "-checkend", "0", "-in", f"{PKI}/apiserver.crt") == 0, node
        time.sleep(10)

    # No turn may be under way when the next test switches a machine off.
    wait_for("the Lease", lambda: client.kubectl("create", "--filename=-", stdin=json.dumps(LEASE)), seconds=180, pause=0.2)
    assert_no_request_lost(measure(timed, "stop"), drained=True)
    for node in CONTROL_PLANES:
        assert journal(node, began).count("Restarted: etcd, kube-apiserver, kube-controller-manager, kube-scheduler") >= 2, node
        assert node.checksum("/root/.kube/config") == node.checksum("/etc/kubernetes/admin.conf")
        assert not node.exists("/.kube")
    assert journal(W1, began).count("Renewed: kubelet-server") == 1
    assert [name for name, severity in services.fired_since(began) if severity == "critical" or name == "QuorumRenewalFailed"] == []


def test_no_member_restarts_while_another_is_down(timed):
    if not services.has_prometheus():
        pytest.skip("it continues the test before it")
    began, before = time.time(), [etcd_process(node) for node in (CP1, CP2)]
    # It will come back with expired certificates.
    CP3.run("systemctl", "stop", "quorum-renewal.timer", "quorum-renewal.service")
    issue(CP3, 10)
    machines.power_off(CP3)
    wait_for("the Lease to go", lambda: client.kubectl("delete", "--filename=-", stdin=json.dumps(LEASE)), seconds=60)

    for node in (CP1, CP2):
        wait_for(f"{node} to refuse", lambda node=node: "member cp3 is not healthy" in journal(node, began), seconds=LIFETIME, pause=3)
    timed.fails("verify").says("^✗ Certificates are renewed on schedule", "cp1 cannot be taken out of service", "cp2 cannot be taken out of service")
    wait_for("the metric", lambda: {one["metric"]["node"] for one in services.query("quorum_renewal_failed == 1")} >= {"cp1", "cp2"}, seconds=60)
    wait_for("the alert", lambda: {one["node"] for one in services.firing("QuorumRenewalFailed")} & {"cp1", "cp2"}, seconds=120)
    assert [etcd_process(node) for node in (CP1, CP2)] == before
    client.kubectl("create", "configmap", f"written-{began:.0f}")


@pytest.mark.usefixtures("timed")
def test_a_control_plane_comes_back_with_expired_certificates():
    if CP3.container in machines.existing(machines.NETWORK, "--filter=status=running"):
        pytest.skip("it continues the test before it")
    began = time.time()
    machines.power_on(CP3)
    wait_for("new certificates", lambda: "Renewed: admin.conf" in journal(CP3, began), seconds=120, pause=3)
    # A turn passes its checks only if the other two are healthy.
    wait_for("a turn of another", lambda: "this host's turn" in journal(CP1, began) + journal(CP2, began), seconds=300, pause=3)
    # The Lease has no queue, so its turn may be the last.
    wait_for("its own turn to end", lambda: "The renewal is complete" in journal(CP3, began), seconds=600, pause=3)
    assert "out of turn" in journal(CP3, began)


@pytest.mark.needs(DEDICATED, (*DEDICATED_NODES, ETCD1))
def test_a_dedicated_etcd_host_waits_for_the_lease(cluster):
    def is_valid_for(seconds):
        return ETCD1.status("openssl", "x509", "-checkend", str(seconds), "-in", f"{PKI}/etcd/server.crt") == 0

    began, before = time.time(), etcd_process(ETCD1)
    client.kubectl("create", "--filename=-", stdin=json.dumps(LEASE))
    issue(ETCD1, 120)
    wait_for("half of the lifetime", lambda: not is_valid_for(59), seconds=70)
    ETCD1.run("systemctl", "start", "--no-block", "quorum-renewal.service")
    time.sleep(15)
    assert (etcd_process(ETCD1), is_valid_for(60)) == (before, False)

    client.kubectl("delete", "--filename=-", stdin=json.dumps(LEASE))
    wait_for("its turn to end", lambda: "The renewal is complete" in journal(ETCD1, began), seconds=300, pause=3)
    assert "out of turn" not in journal(ETCD1, began)
    assert etcd_process(ETCD1) != before
    assert is_valid_for(360 * 86400)
    assert_healthy(cluster, DEDICATED_NODES).says("^✓ Certificates are renewed on schedule")
