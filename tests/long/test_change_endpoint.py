# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The endpoint of running clusters is changed."""

from __future__ import annotations

import base64
import contextlib
import random
import re
import subprocess

import pytest
from harness import by_hand, checks, client, machines
from harness.commands import report
from harness.inventory import PREVIOUS, VERSION
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3, W1, W2
from harness.waiting import wait_for

NODES = (*CONTROL_PLANES, W1)
NAME = "api.lab.test"
VIP = {"cluster_endpoint_type": "vip", "cluster_endpoint_name": NAME, "cluster_endpoint_address": by_hand.VIP, "cluster_statistics_password": "lab-only"}
NODE_LOCAL = {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}
COREDNS = ("--namespace=kube-system", "--selector=k8s-app=kube-dns")
RECORD = "/var/lib/quorum.kubeadm/endpoint-change.json"
# Seconds that a change takes at least, from its plan on.
DURATION = 90


def workload(*selection):
    pods = client.get("pods", *(selection or ["--namespace=served-pods"]))["items"]
    assert pods
    return {pod["metadata"]["uid"]: pod["status"]["containerStatuses"][0]["restartCount"] for pod in pods}


def api_servers():
    return [machine.run("pgrep", "-x", "kube-apiserver") for machine in CONTROL_PLANES]


def assert_moved(cluster, server, nodes, *words):
    """Everything names the server, and another run has nothing to do."""
    for namespace, name in (("kube-system", "kubeadm-config"), ("kube-system", "kube-proxy"), ("kube-public", "cluster-info")):
        assert server in "".join(client.get("configmap", name, f"--namespace={namespace}")["data"].values()), name
    for node in nodes:
        kubeconfig = "admin.conf" if node in CONTROL_PLANES else "kubelet.conf"
        assert f"server: https://{server}\n" in node.read(f"/etc/kubernetes/{kubeconfig}"), node
        assert not node.exists(RECORD), node
    checks.assert_changed_nothing(cluster.run("change_endpoint", *words).says("^Plan: the cluster has the endpoint"))


def holders(nodes):
    return [node for node in nodes if f" {by_hand.VIP}/" in node.run("ip", "-oneline", "address")]


def kill_after(cluster, seconds):
    """Returns whether the run was still active then."""
    run = cluster.start("change_endpoint")
    run.wait_for("the plan", lambda: run.lines("^Plan: "))
    with contextlib.suppress(subprocess.TimeoutExpired):
        run.process.wait(seconds)
    if not run.active:
        run.succeeds()
        return False
    report(f"killing it after {seconds:.0f} s, at", *run.lines("^PLAY ")[-1:], *run.lines("^TASK ")[-1:])
    run.kill()
    return True


def describe_high_availability(cluster):
    machines.create(CP2, CP3)
    with cluster.inventory.editing("hosts.yml") as groups:
        groups["control_planes"]["hosts"].update({machine.name: {"ansible_host": machine.address} for machine in (CP2, CP3)})
    cluster.inventory.update(**VIP)


def lose_the_first_machine():
    assert len({pod["spec"]["nodeName"] for pod in client.get("pods", *COREDNS)["items"]}) == 2
    machines.power_off(CP1)
    wait_for("a write without cp1", lambda: client.kubectl("create", "configmap", "without-cp1"), seconds=60)


@pytest.mark.needs(by_hand=by_hand.ALONE)
def test_the_readmes_four_commands(cluster):
    """The short form of the next test, which `make adoption` runs. CoreDNS is the workload."""
    pods = workload(*COREDNS)
    by_hand.adopt(cluster)
    checks.assert_healthy(cluster, (CP1,))
    describe_high_availability(cluster)
    cluster.run("change_endpoint").says("is away for about", "was away for")
    assert workload(*COREDNS) == pods
    cluster.run("site")
    lose_the_first_machine()
    assert client.names("nodes") == ["cp1", "cp2", "cp3"]


@pytest.mark.needs(by_hand=by_hand.SINGLE)
def test_a_single_control_plane_becomes_highly_available(cluster):
    members, pods = by_hand.NODES[by_hand.SINGLE], workload()
    by_hand.adopt(cluster)
    describe_high_availability(cluster)
    cluster.refuses("site").says("quorum.kubeadm.change_endpoint")
    cluster.run("change_endpoint", "--check").says("^Downtime: the only API server, on cp1, restarts once")
    assert not CP1.exists(RECORD)

    killed = cluster.start("change_endpoint")
    killed.wait_for("the new endpoint", lambda: CP1.exists(RECORD) and holders(members))
    killed.kill()
    run = cluster.run("change_endpoint").says("is away for about", f"with the server {CP1.address}:6443")
    report(*run.lines("^Downtime: |^[✓!✗]  |^Kubernetes API"))
    announced, measured = (float(re.search(rf"{words} ([\d.]+) seconds", run.output)[1]) for words in ("is away for about", "was away for"))
    assert measured < 2 * announced
    assert_moved(cluster, f"{NAME}:16443", members)

    cluster.run("site")
    checks.assert_healthy(cluster, (*CONTROL_PLANES, W1, W2))
    try:
        lose_the_first_machine()
        client.wait_for_readiness(CP1, "Unknown")
        assert list(client.readiness().values()).count("True") == 4
        assert workload() == pods
    finally:
        machines.power_on(CP1)


@pytest.mark.needs(PREVIOUS, by_hand=by_hand.GUIDED)
def test_a_guides_endpoint_is_replaced_on_the_same_address(cluster, vault):
    nodes = by_hand.NODES[by_hand.GUIDED]
    by_hand.adopt(cluster, vault)
    # A guide's endpoint does not keep our bounds, so only the report counts.
    before = cluster.start("drill", vault, drill_confirm="yes", drill_faults=["haproxy_killed"], drill_output=cluster.logs / "before")
    before.wait()
    report(*before.says(r"^ *[✓✗]").lines(r"^ *[✓✗]"))

    cluster.inventory.update(**VIP, cluster_endpoint_port=16443)
    checks.assert_no_request_lost(cluster.run("change_endpoint", vault))
    assert_moved(cluster, f"{NAME}:16443", nodes, vault)
    assert len(holders(nodes)) == 1
    for machine in CONTROL_PLANES:
        assert f":{by_hand.PORT} " not in machine.run("ss", "-Hltn")
        assert "check_haproxy" in machine.shell("cat /var/lib/quorum.kubeadm/backups/etc/keepalived/keepalived.conf.*")
    assert_hand_edits_hold()
    after = cluster.run("drill", vault, drill_confirm="yes", drill_faults=["haproxy_killed"], drill_output=cluster.logs / "after")
    report(*after.lines(r"^ *[✓✗]"))

    cluster.inventory.update(cluster_kubernetes_version=VERSION, cluster_kubeadm_config={})
    cluster.run("upgrade", vault)
    checks.assert_version(VERSION, nodes)
    assert_hand_edits_hold()


def assert_hand_edits_hold():
    assert all(by_hand.OIDC_FLAGS[0] in "".join(machine.running("kube-apiserver")) for machine in CONTROL_PLANES)
    assert f"maxPods: {by_hand.MAX_PODS}" in W1.read("/var/lib/kubelet/config.yaml")
    assert base64.b64decode(client.get("secret", "kept")["data"]["text"]).decode() == by_hand.SECRET


@pytest.mark.needs(nodes=NODES, reusable=True)
def test_from_vip_to_node_local_and_back(cluster):
    def change(inputs, holding):
        before = api_servers()
        cluster.inventory.describe(inputs)
        checks.assert_no_request_lost(cluster.run("change_endpoint"))
        assert_moved(cluster, f"{NAME}:16443", NODES)
        assert len(holders(NODES)) == holding
        assert api_servers() == before

    change(NODE_LOCAL, holding=0)
    # The pods of a new cluster use the virtual IP. Without it they have a fixed list of API servers until this run, as change_endpoint has warned.
    cluster.run("reconfigure")
    checks.assert_converged(cluster, NODES)

    change({}, holding=1)
    checks.assert_converged(cluster, NODES)
    assert not W1.running("haproxy")

    # An existing cluster must opt in, and the next test expects what a new one has.
    cluster.run("reconfigure", cluster_pods_use_endpoint=True)
    assert client.kubectl("get", "endpointslice/kubernetes", "--output=jsonpath={.endpoints[*].addresses[*]}") == by_hand.VIP


@pytest.mark.needs(nodes=NODES)
def test_it_is_killed_at_five_random_moments(cluster, pytestconfig):
    seed = random.randrange(100_000) if pytestconfig.option.seed is None else pytestconfig.option.seed
    report(f"to repeat it: tests/long/run five_random_moments --seed={seed}")
    chance, before = random.Random(seed), api_servers()
    for number in range(5):
        name, port = f"api{number}.lab.test", 17443 + number
        cluster.inventory.describe({"cluster_endpoint_name": name, "cluster_endpoint_port": port, "cluster_endpoint_address": f"198.18.64.{9 - number % 2}"})
        assert kill_after(cluster, chance.random() * DURATION)
        cluster.run("change_endpoint")
        assert_moved(cluster, f"{name}:{port}", NODES)
    checks.assert_converged(cluster, NODES)
    assert api_servers() == before
