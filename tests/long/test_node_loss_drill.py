# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a lost machine costs applications, by the drill; and that nothing else is taken for a lost machine. `--rounds` replaces the three rounds."""

from __future__ import annotations

import itertools
import json
import re
import time

import pytest
from harness import client, forwarded, ingress, machines, node_loss
from harness.checks import assert_drill_holds, assert_no_request_lost
from harness.commands import STATE, report
from harness.inventory import VERSION
from harness.machines import CONTROL_PLANES, W1, W2
from harness.waiting import wait_for

# The endpoint has tests of its own, and its client at the usual rate would take the CPU time that the recovery needs.
DRILL = {"drill_rate": 5, "drill_power_off_command": node_loss.POWER_OFF}
LIMITS = {
    "leader_powered_off": {"dns": 0, "api": 1, "deployment": 15},
    **{fault: {"dns": 0, "api": 0, "single": 30} for fault in ("worker_powered_off", "worker_frozen", "worker_cut_off")},
    "worker_shut_down": {"dns": 0, "api": 0, "service": 0},
}
needs = pytest.mark.needs(node_loss.ON, node_loss.NODES, reusable=True)
POWERED_OFF = ["leader_powered_off", "worker_powered_off"]
OTHER_FAULTS = {
    "proxies": "haproxy_killed haproxy_hung keepalived_killed vrrp_blocked active_router_drained haproxy_reloaded keepalived_reloaded",
    "servers": "api_server_killed api_server_hung api_server_restarted etcd_leader_killed etcd_leader_frozen etcd_without_quorum",
    "machines": "active_router_powered_off active_router_frozen active_router_cut_off cable_pulled active_router_rebooted",
    "overload": "active_router_busy api_server_slow api_servers_overloaded",
}


def assert_within_limits(cluster, fault, rounds, **variables):
    (row,) = assert_drill_holds(cluster, drill_faults=[fault], drill_repeats=rounds, drill_pod_limits=LIMITS[fault], **DRILL, **variables)
    assert (row["rounds"], row["pods"]["rounds_with_lost_dns"], row["pods"]["false_alarms"]) == (rounds, rounds, 0)
    assert {name for name, one in row["pods"]["streams"].items() if one["recovered"]} >= {*LIMITS[fault], "service", "watch"}


@needs
@pytest.mark.parametrize("fault", LIMITS)
def test_a_lost_machine_costs_seconds(cluster, pytestconfig, fault):
    assert_within_limits(cluster, fault, pytestconfig.option.rounds or 3)
    assert "quorum-drill" not in client.names("namespaces")


def assert_no_false_alarm(cluster, faults, **drill):
    rows = assert_drill_holds(cluster, drill_faults=faults, drill_repeats=1, drill_hold=2 * node_loss.BUDGET, drill_pod_view="required", **drill)
    assert [row["pods"]["false_alarms"] for row in rows] == [0] * len(faults)


@needs
@pytest.mark.parametrize("part", OTHER_FAULTS)
def test_no_other_fault_raises_a_false_alarm(cluster, part):
    # A hung HAProxy costs 0.9 s, which five requests a second cannot tell from the limit of 1 s.
    assert_no_false_alarm(cluster, OTHER_FAULTS[part].split(), **({} if part == "proxies" else DRILL))


def connect(worker, server, router):
    """Make the worker's kubelet use this API server."""

    def set_state(state):
        commands = "; ".join(f"set server api_servers/{other} state {state}" for other in CONTROL_PLANES if other != server)
        assert not forwarded.ask_haproxy(router, commands, "/var/lib/haproxy/stats")

    endpoint = ("state", "established", "dst", f"{node_loss.VIP}:16443")
    set_state("drain")
    try:
        worker.run("ss", "--kill", *endpoint)
        wait_for(f"the kubelet of {worker} to connect", lambda: '"kubelet"' in worker.run("ss", "--processes", *endpoint), seconds=30)
    finally:
        set_state("ready")


def leads_etcd(node):
    status = client.etcd("maintenance/status", {}, node)
    return status["leader"] == status["header"]["member_id"]


@needs
@pytest.mark.parametrize("fault", ["etcd_disk_slow", "control_plane_starved"])
def test_a_worker_stays_ready_although_its_api_server_is_slow(cluster, fault):
    """The endpoint keeps the connections of a slow server, so the outcome would otherwise depend on where the workers happen to be connected."""
    (router,) = forwarded.holders()
    targets = [node for node in CONTROL_PLANES if (leads_etcd(node) if fault == "etcd_disk_slow" else node != router)]
    for worker, server in zip((W1, W2), itertools.cycle(targets)):
        connect(worker, server, router)
    since = f"--since=@{time.time():.0f}"
    try:
        assert_no_false_alarm(cluster, [fault], **DRILL)
    finally:
        for worker in (W1, W2):
            lines = worker.run("journalctl", "--unit=kubelet", since).splitlines()
            report(*(line[:300] for line in lines if re.search("Failed to (update|ensure) lease|heartbeat has timed out", line)))


@pytest.mark.needs(node_loss.KUBERNETES_DEFAULTS, node_loss.NODES, reusable=True)
def test_with_kubernetes_defaults_and_then_with_all_inputs(cluster, pytestconfig):
    """With the defaults, a round of a worker lasts over six minutes."""
    rounds = pytestconfig.option.rounds or 1
    for row in assert_drill_holds(cluster, drill_faults=POWERED_OFF, drill_repeats=rounds, **DRILL):
        assert all(one["recovered"] for one in row["pods"]["streams"].values())
        assert row["pods"]["streams"]["service"]["median"] > 3 * node_loss.BUDGET
    cluster.inventory.update(**node_loss.ON)
    assert_no_request_lost(cluster.run("reconfigure"))
    node_loss.assert_dns_and_api()
    for fault in POWERED_OFF:
        assert_within_limits(cluster, fault, rounds)


def connects(namespace, address):
    """From a new pod."""
    pod = (f"to-{address.rpartition(':')[2]}", f"--namespace={namespace}")
    wait_for("its ServiceAccount", lambda: client.names("serviceaccounts", pod[1]), seconds=60)
    client.kubectl("run", *pod, f"--image={ingress.IMAGE}", "--restart=Never", "--", "connect", "--timeout=8s", address)
    phase = wait_for("its end", lambda: client.get("pod", *pod)["status"]["phase"], accept=lambda seen: seen in ("Succeeded", "Failed"), seconds=120)
    client.kubectl("delete", "pod", *pod)
    return phase == "Succeeded"


def probe_felix_over_http():
    """Calico's own probes start a large program. On five nodes that takes a third of one of the two cores, in bursts that delay the API by a second."""
    probes = {f"{name}Probe": {"exec": None, "httpGet": {"host": "localhost", "port": 9099, "path": f"/{name}"}} for name in ("liveness", "readiness")}
    spec = {"updateStrategy": {"rollingUpdate": {"maxUnavailable": "100%"}}, "template": {"spec": {"containers": [{"name": "calico-node", **probes}]}}}
    client.kubectl("patch", "daemonset/calico-node", node_loss.SYSTEM, "--patch", json.dumps({"spec": spec}))
    client.kubectl("rollout", "status", "daemonset/calico-node", node_loss.SYSTEM, "--timeout=300s", "--request-timeout=0", seconds=330)


@pytest.mark.skipif(not (STATE / f"bundles/{VERSION}/manifests/calico.yaml").exists(), reason="the lab's bundle has no Calico; see docs/development/lab.md")
@pytest.mark.needs({**node_loss.ON, "cluster_pod_network": "calico", "cluster_pod_network_manifests": []}, node_loss.NODES)
def test_under_calico_with_a_network_policy(cluster):
    probe_felix_over_http()
    own = [{"podSelector": {}}]
    api = {"to": [{"ipBlock": {"cidr": f"{node_loss.VIP}/32"}}], "ports": [{"port": 16443}]}
    dns = {"to": [{"namespaceSelector": {}, "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}]}
    spec = {"podSelector": {}, "ingress": [{"from": own}], "egress": [{"to": own}, api, dns]}
    policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "closed"}, "spec": spec}
    client.kubectl("create", "namespace", "closed")
    client.kubectl("create", "--namespace=closed", "--filename=-", stdin=json.dumps(policy))
    assert [connects("closed", f"{node_loss.VIP}:16443"), connects("closed", f"{machines.CP1.address}:6443")] == [True, False]
    for fault in reversed(POWERED_OFF):
        assert_within_limits(cluster, fault, 1, cluster_probe_namespace="closed")
    assert client.names("deployments,services,roles", "--namespace=closed") == []
