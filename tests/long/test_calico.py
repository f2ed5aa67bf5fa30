# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The life of a cluster under Calico itself, with two pods behind a Service. The lab's bundles must have Calico."""

from __future__ import annotations

import json

import pytest
from harness import client, machines
from harness.checks import assert_converged, assert_no_request_lost, assert_service_answered, assert_upgraded
from harness.commands import STATE, report
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.machines import CONTROL_PLANES, CP1, NODES, W1
from harness.waiting import wait_for

CALICO = {"cluster_pod_network": "calico", "cluster_pod_network_manifests": []}
BEFORE = {"cluster_kubernetes_version": PREVIOUS_VERSION, **CALICO}
SERVICE = {"measured_service_port": client.SERVED_PORT}
NAMESPACE = "--namespace=served-pods"
POLICY = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "served"},
    "spec": {"podSelector": {"matchLabels": {"app": "served"}}, "ingress": [{"from": [{"podSelector": {"matchLabels": {"run": "admitted"}}}]}]},
}


def in_bundle(version):
    missing = not (STATE / f"bundles/{version}/manifests/calico.yaml").exists()
    return pytest.mark.skipif(missing, reason=f"the lab's bundle of {version} has no Calico; see docs/development/lab.md")


pytestmark = in_bundle(VERSION)


@pytest.fixture(autouse=True)
def carrying_pods(cluster):
    client.run_served_pods()


def served_pods():
    return client.get("pods", NAMESPACE, "--selector=app=served")["items"]


def reaches(caller, address):
    """CONNECTED, or the first word of agnhost's error."""
    connect = (*client.KUBECTL, "exec", NAMESPACE, caller, "--", "/agnhost", "connect", "--timeout=2s", address)
    return CP1.shell('"$@" 2>&1 && echo CONNECTED || true', *connect).split()[0]


def assert_policy_is_enforced(node):
    """For callers on this node, of each served pod and of their Service."""
    pods = served_pods()
    addresses = [*(f"{pod['status']['podIP']}:8080" for pod in pods), "served:80"]
    image = pods[0]["spec"]["containers"][0]["image"]
    placed = json.dumps({"spec": {"nodeName": node.name, "terminationGracePeriodSeconds": 1}})
    callers = ("admitted", "other")
    for caller in callers:
        client.kubectl("run", caller, NAMESPACE, f"--image={image}", f"--overrides={placed}", "--", "pause")
    client.wait_for_pods()

    def expect(**wanted):
        def seen():
            return {caller: {reaches(caller, address) for address in addresses} for caller in callers}

        wait_for(f"connections to end as {wanted}", seen, accept=lambda found: found == {name: {end} for name, end in wanted.items()}, seconds=60)

    expect(admitted="CONNECTED", other="CONNECTED")
    client.kubectl("apply", NAMESPACE, "--filename=-", stdin=json.dumps(POLICY))
    expect(admitted="CONNECTED", other="TIMEOUT")
    client.kubectl("delete", NAMESPACE, "networkpolicy/served", *(f"pod/{caller}" for caller in callers), "--request-timeout=60s")


def assert_service_lost_nothing(run):
    assert_no_request_lost(run)
    report(*assert_service_answered(run, at_least=100).lines("Test Service"))


def traces_of_calico(node):
    files = node.shell("ls -d /etc/cni/net.d/*calico* /var/lib/calico/* 2> /dev/null || true").split()
    links = [link["ifname"] for link in json.loads(node.run("ip", "-json", "link")) if "cali" in link["ifname"]]
    return files + links + [line for line in node.run("ip", "route").splitlines() if "10.244." in line]


@in_bundle(PREVIOUS_VERSION)
@pytest.mark.needs(BEFORE, reusable=True)
def test_it_is_upgraded_without_a_tag_of_etcd(cluster):
    cluster.inventory.describe(CALICO)
    assert_service_lost_nothing(cluster.run("upgrade", **SERVICE).says("etcd is first updated to"))
    assert_upgraded(cluster)


@pytest.mark.needs(CALICO, reusable=True)
def test_it_is_verified_and_unchanged_and_enforces_a_network_policy(cluster):
    (pool,) = client.get("ippools.crd.projectcalico.org")["items"]
    assert (pool["spec"]["cidr"], pool["spec"]["vxlanMode"]) == ("10.244.0.0/16", "Always")
    assert_converged(cluster)
    cluster.inventory.update(cluster_calico_mtu=1300)
    cluster.run("apply")
    assert {node.read("/sys/class/net/vxlan.calico/mtu").strip() for node in NODES} == {"1300"}
    assert json.loads(W1.read("/etc/cni/net.d/10-calico.conflist"))["plugins"][0]["mtu"] == 1300
    assert_policy_is_enforced(W1)
    cluster.inventory.describe(CALICO)
    cluster.run("apply")


@pytest.mark.needs(CALICO, reusable=True)
def test_every_machine_is_rebooted(cluster):
    before = {node: node.booted_at() for node in NODES}
    assert_service_lost_nothing(cluster.run("reboot", reboot_all="yes", **SERVICE))
    assert [node for node in NODES if node.booted_at() == before[node]] == []
    assert_policy_is_enforced(W1)


@pytest.mark.needs(CALICO, reusable=True)
def test_a_control_plane_and_a_worker_leave_and_join_again(cluster):
    assert traces_of_calico(W1)
    assert_service_lost_nothing(cluster.run("remove_node", remove="cp1,w1", **SERVICE))
    assert traces_of_calico(CP1) + traces_of_calico(W1) == []
    cluster.run("site")
    cluster.run("verify")
    assert_policy_is_enforced(W1)


@pytest.mark.needs(CALICO)
def test_it_is_restored_on_new_control_planes(cluster, vault, tmp_path):
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path / "snapshots")
    (archive,) = tmp_path.glob("snapshots/*.tar")
    before = {pod["status"]["containerStatuses"][0]["containerID"] for pod in served_pods()}
    machines.replace(*CONTROL_PLANES)
    cluster.run("restore", vault, restore=archive)
    assert {pod["status"]["containerStatuses"][0]["containerID"] for pod in served_pods()} == before
    assert_converged(cluster)
    assert_policy_is_enforced(CP1)
