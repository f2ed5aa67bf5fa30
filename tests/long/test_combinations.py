# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each cluster of harness/combinations.py is built, upgraded, loses a control plane, and is restored. With `-k`, its name selects one."""

from __future__ import annotations

import base64

import pytest
from harness import by_hand, checks, client, machines, own_ca
from harness.combinations import ADOPTED, BUDGET, COMBINATIONS, HARDENED, OWN_CA
from harness.inventory import PREVIOUS_VERSION, VERSION
from harness.lab import REPORTER, add_balancer


@pytest.fixture(scope="module", params=COMBINATIONS, ids=str)
def combination(request):
    return request.param


@pytest.fixture
def cluster(lab, bare_cluster, combination, vault):
    if lab.must_build(str(combination)):
        lab.clear()
        create(combination, *combination.machines)
        lab.inventory.reset({**combination.inputs, "cluster_kubernetes_version": PREVIOUS_VERSION}, combination.machines)
        if combination.balancer:
            add_balancer(bare_cluster, combination.balancer, hairpin=combination.endpoint == "external", **REPORTER)
        own_ca.COMPANY.authorities()
        bare_cluster.run("site")
        client.kubectl("create", "secret", "generic", "early", "--from-literal=word=kept")
        client.wait_for_pods()
        if ADOPTED in combination.features:
            by_hand.adopt(bare_cluster, vault, first=combination.control_planes[0]).says("^Cannot be managed: nothing")
    return bare_cluster


def create(combination, *new):
    machines.create(*new)
    if combination.endpoint == "external":
        # In the place of the owner's DNS.
        for machine in new:
            machine.shell('echo "$1 api.lab.test" >> /etc/hosts', combination.balancer.ansible_host)


def replace(combination, *lost):
    machines.destroy(*lost)
    create(combination, *lost)


def assert_has_its_features(combination, directory):
    client.wait_for_pods()
    addresses = {name: [at["address"] for at in node["status"]["addresses"] if at["type"] == "InternalIP"] for name, node in client.nodes().items()}
    assert addresses == {
        node.name: {"ipv4": [node.address], "ipv6": [node.ipv6], "dual": [node.ipv6, node.address]}[combination.families] for node in combination.nodes
    }
    assert tuple(machine for machine in combination.machines if machine.running("etcd")) == combination.etcd
    members = client.etcd("cluster/member/list", {}, combination.etcd[0])["members"]
    assert sorted(member["name"] for member in members if not member.get("isLearner")) == [machine.name for machine in combination.etcd]

    assert base64.b64decode(client.get("secret", "early")["data"]["word"]) == b"kept"
    assert client.stored_secrets(combination.etcd[0])["default/early"].startswith(b"k8s:enc:secretbox:v1:first:") == (HARDENED in combination.features)
    for node in combination.control_planes:
        (flags,) = map(str.split, node.running("kube-controller-manager"))
        assert ("--profiling=false" in flags) == (HARDENED in combination.features), node
        assert (f"--node-monitor-grace-period={combination.budget - 2}s" in flags) == (BUDGET in combination.features), node
    if OWN_CA in combination.features:
        own_ca.assert_only_own_cas_are_trusted(combination.control_planes, combination.etcd)
        own_ca.assert_pod_reaches_the_api(directory)


def etcd_minors(combination):
    return {client.etcd("maintenance/status", {}, machine)["version"].rpartition(".")[0] for machine in combination.etcd}


def etcd_certificates(combination):
    files = {"apiserver-etcd-client": combination.control_planes, "etcd/server": combination.etcd}
    return {machine.checksum(f"/etc/kubernetes/pki/{name}.crt") for name, holders in files.items() for machine in holders}


def test_built(cluster, combination, vault, tmp_path):
    assert_has_its_features(combination, tmp_path)
    checks.assert_converged(cluster, combination.nodes, vault)


def test_upgraded(cluster, combination, vault, tmp_path):
    before = etcd_certificates(combination)
    assert etcd_minors(combination) == {"3.6"}
    # An existing cluster keeps its CAs without the input.
    cluster.inventory.describe({name: value for name, value in cluster.inventory.inputs.items() if name != own_ca.INPUT})
    cluster.inventory.update(cluster_kubernetes_version=VERSION)
    assert checks.assert_no_request_lost(cluster.run("upgrade", vault)).lines("has no record of writing") == []
    checks.assert_version(VERSION, combination.nodes)
    assert {machine.run("kubelet", "--version").split()[-1] for machine in combination.etcd} == {f"v{VERSION}"}
    assert etcd_minors(combination) == {"3.7"}
    assert etcd_certificates(combination).isdisjoint(before)
    assert_has_its_features(combination, tmp_path)
    checks.assert_converged(cluster, combination.nodes, vault)


def test_a_control_plane_is_replaced(cluster, combination, vault, tmp_path):
    before = client.nodes()["cp1"]["metadata"]["uid"]
    replace(combination, combination.control_planes[0])
    cluster.run("site", vault).says("^  cp1  +joined as a control plane")
    assert client.nodes()["cp1"]["metadata"]["uid"] != before
    assert_has_its_features(combination, tmp_path)


def test_restored_after_the_loss_of_every_etcd_member(cluster, combination, vault, tmp_path):
    cluster.run("snapshot", vault, cluster_snapshot_directory=tmp_path)
    (archive,) = tmp_path.glob("*.tar")
    client.kubectl("create", "configmap", "after-the-snapshot")
    replace(combination, *combination.etcd)
    cluster.run("restore", vault, restore=archive)
    assert "after-the-snapshot" not in client.names("configmaps")
    assert_has_its_features(combination, tmp_path)
    checks.assert_converged(cluster, combination.nodes, vault)
    if combination.endpoint == "vip" and HARDENED in combination.features:
        checks.assert_drill_holds(cluster, vault, drill_repeats=2)
