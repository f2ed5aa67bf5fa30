# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With a budget for a lost node, no healthy node is taken for lost."""

from __future__ import annotations

import contextlib
import time

import pytest
import yaml
from harness import checks, client, node_loss
from harness.inventory import PREVIOUS
from harness.machines import CONTROL_PLANES
from harness.node_loss import BUDGET, NODES, OFF, ON, SYSTEM

DROP_IN = "/etc/systemd/system/kubelet.service.d/25-quorum-kubeadm-heartbeat.conf"


def ready_since():
    conditions = {name: client.ready_condition(node) for name, node in client.nodes().items()}
    return {name: one["status"] == "True" and one["lastTransitionTime"] for name, one in conditions.items()}


def evictions():
    events = client.get("events", "--all-namespaces", "--field-selector=reason=TaintManagerEviction")["items"]
    return {one["metadata"]["name"] for one in events if one["message"].startswith("Marking")}


@contextlib.contextmanager
def no_false_alarm():
    before, evicted = ready_since(), evictions()
    assert all(before.values())
    yield
    time.sleep(BUDGET)
    assert ready_since() == before
    assert evictions() <= evicted


def assert_budget(is_on):
    assert ("HTTP2_PING_TIMEOUT_SECONDS" in client.kubectl("get", "daemonset/kube-proxy", SYSTEM, "--output=jsonpath={..env[*].name}")) == is_on
    assert ("minSyncPeriod: 100ms" in client.get("configmap/kube-proxy", SYSTEM)["data"]["config.conf"]) == is_on
    assert bool(client.names("mutatingadmissionpolicies")) == is_on
    assert client.names("nodes", "--selector=node.kubernetes.io/exclude-disruption") == [node.name for node in CONTROL_PLANES if is_on]
    for node in NODES:
        environment = node.shell('cat "/proc/$(systemctl show --property=MainPID --value kubelet)/environ"')
        kubelet = yaml.safe_load(node.read("/var/lib/kubelet/config.yaml"))
        lease = kubelet.get("nodeLeaseDurationSeconds")
        assert (kubelet["nodeStatusUpdateFrequency"], kubelet["nodeStatusReportFrequency"]) == (("2.5s", "5m0s") if is_on else ("0s", "0s")), node
        assert (node.exists(DROP_IN), "HTTP2_PING_TIMEOUT_SECONDS=3" in environment, lease) == (is_on, is_on, 5 if is_on else None), node
    for node in CONTROL_PLANES:
        assert ["--node-monitor-grace-period=8s" in words for words in node.running("kube-controller-manager")] == [is_on], node


def reserving():
    return [node["status"]["allocatable"]["cpu"] != node["status"]["capacity"]["cpu"] for node in client.nodes().values()]


@node_loss.needs
def test_kubelets_restart_and_crash(cluster):
    assert_budget(True)
    with no_false_alarm():
        for node in NODES:
            node.run("systemctl", "restart", "kubelet")
            time.sleep(BUDGET / 2)
        NODES[-1].run("systemctl", "kill", "--signal=KILL", "kubelet")


@node_loss.needs
def test_verify_and_adopt_know_the_inputs(cluster, vault, tmp_path):
    checks.assert_healthy(cluster, NODES).says(f"^✓ What a lost node costs: .* within {BUDGET} s, and are evicted 300 s later, or 15 s if")
    cluster.run("adopt", vault, adopt_to=tmp_path / "adopted")
    written = "".join(file.read_text() for file in (tmp_path / "adopted").rglob("*") if file.is_file())
    # The others are defaults.
    assert [name for name in ON.keys() - OFF.keys() if name in written] == ["cluster_node_loss_budget"]
    assert f"cluster_node_loss_budget: {BUDGET}\n" in written
    assert [word for word in ("node-monitor", "nodeLease", "nodeStatus", "Reserved", "reconciler", "requests") if word in written] == []


@node_loss.needs
def test_the_budget_goes_off_and_on(cluster):
    with no_false_alarm():
        try:
            checks.assert_no_request_lost(cluster.run("reconfigure", cluster_node_loss_budget=0))
            assert_budget(False)
        finally:
            back = cluster.run("reconfigure")
    checks.assert_no_request_lost(back)
    assert_budget(True)


@node_loss.needs
def test_reservations_go_off_and_on(cluster):
    with no_false_alarm():
        try:
            checks.assert_no_request_lost(cluster.run("reconfigure", cluster_reserve_resources=False))
            assert not any(reserving())
        finally:
            back = cluster.run("reconfigure")
    checks.assert_no_request_lost(back)
    assert all(reserving())


@pytest.mark.needs({**PREVIOUS, **ON}, NODES)
def test_an_upgrade(cluster, vault):
    client.kubectl("set", "resources", "deployment/coredns", SYSTEM, "--limits=memory=512Mi")
    client.wait_for_pods()
    cluster.inventory.describe(ON)
    with no_false_alarm():
        checks.assert_no_request_lost(cluster.run("upgrade", vault))
    assert_budget(True)
    assert all(reserving())
    node_loss.assert_dns_and_api()
    assert client.kubectl("get", "daemonset/coredns-node", SYSTEM, "--output=jsonpath={..limits.memory}") == "512Mi"
    checks.assert_upgraded(cluster, NODES)
