# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upstream's cloud node controllers, with a file on the control plane as their cloud. The tests are steps that need the first one."""

from __future__ import annotations

import json
import uuid

import pytest
from harness import addons, client, machines, repair
from harness.checks import assert_changed_nothing, assert_healthy
from harness.lab import Needs
from harness.machines import CP1, W1
from harness.waiting import wait_for

NODES, ADDON = (CP1, W1), "cloud-controller"
TAINT, INSTANCES = "node.cloudprovider.kubernetes.io/uninitialized", "/srv/cloud/instances.json"
BUNDLE = {"cluster_bundle_path": str(addons.bundle(ADDON))}
INPUTS = {
    **BUNDLE,
    "cluster_cloud_controller": ADDON,
    "cluster_charts": [{"name": ADDON, "namespace": "kube-system", "chart": ADDON, "before_pod_network": True}],
}
ONLY_THE_FLAG = {**BUNDLE, "cluster_kubeadm_node_config": {"nodeRegistration": {"kubeletExtraArgs": [{"name": "cloud-provider", "value": "external"}]}}}
LINE = "No node waits for the cloud controller manager"


@pytest.fixture
def cluster(lab, bare_cluster):
    if lab.must_build(__name__):
        addons.make_bundle(ADDON)
        lab.build(bare_cluster, Needs(INPUTS, NODES, built=False))
    bare_cluster.inventory.describe(INPUTS)
    return bare_cluster


def instances():
    return {one["address"]: one for one in json.loads(CP1.read(INSTANCES))} if CP1.exists(INSTANCES) else {}


def publish(listed):
    CP1.write(f"{INSTANCES}.new", json.dumps(list(listed.values())))
    CP1.run("mv", f"{INSTANCES}.new", INSTANCES)


def set_id(cluster, machine, provider_id):
    cluster.inventory.write(f"host_vars/{machine.name}/cloud.yml", {"cluster_provider_id": provider_id})


def launch(cluster, machine, zone):
    """The cloud has its own name for the machine, so only the ID leads to it."""
    name = f"i-{uuid.uuid4().hex[:8]}"
    instance = {"id": f"lab:///{zone}/{name}", "name": name, "zone": zone, "address": machine.address}
    publish({**instances(), machine.address: instance})
    set_id(cluster, machine, instance["id"])


def is_tainted(node):
    return any(taint["key"] == TAINT for taint in node["spec"].get("taints", []))


def assert_initialised():
    seen = {
        name: (node["spec"].get("providerID"), node["metadata"]["labels"].get("topology.kubernetes.io/zone"), is_tainted(node))
        for name, node in client.nodes().items()
    }
    listed = instances()
    assert seen == {machine.name: (listed[machine.address]["id"], listed[machine.address]["zone"], False) for machine in NODES}


def delete_node(machine):
    if machine.name in client.nodes():
        client.kubectl("drain", machine.name, "--ignore-daemonsets", "--timeout=50s")
        client.kubectl("delete", "node", machine.name, "--ignore-not-found")


def test_a_cluster_is_built_only_with_a_controller(cluster):
    cluster.inventory.describe(ONLY_THE_FLAG)
    cluster.refuses("site").says("the inventory installs none")

    cluster.inventory.describe(INPUTS)
    launch(cluster, CP1, "a")
    launch(cluster, W1, "b")
    cluster.run("site")
    assert_initialised()
    assert_healthy(cluster, NODES).says(f"^✓ {LINE}: 2 of 2")
    assert_changed_nothing(cluster.run("site"))


def test_a_deleted_machine_is_replaced(cluster):
    machines.destroy(W1)
    publish({CP1.address: instances()[CP1.address]})
    wait_for("the controller to delete the Node", lambda: W1.name not in client.nodes(), seconds=150, pause=3)
    cluster.fails("repair").says("^Cause: w1: .* the cloud no longer has the machine")

    machines.create(W1)
    launch(cluster, W1, "c")
    cluster.run("site")
    assert_initialised()


def test_a_wrong_id_is_named_and_repaired(cluster):
    set_id(cluster, W1, "lab:///c/wrong")
    cluster.refuses("site").says("cluster_provider_id of w1: .* cannot change")
    delete_node(W1)
    # The controller deletes the Node if it sees it before it is Ready, and otherwise leaves the taint.
    cluster.fails("site").says("Cause: w1: .*the cloud has no instance with")

    set_id(cluster, W1, instances()[W1.address]["id"])
    delete_node(W1)
    repair.repaired(cluster, "^Repaired in .* w1: .*deleted")
    assert_initialised()


def test_a_missing_controller_is_named(cluster):
    cluster.inventory.describe({**BUNDLE, "cluster_cloud_controller": "external"})
    client.kubectl("delete", "daemonset", ADDON, "--namespace=kube-system", "--cascade=foreground", "--ignore-not-found")
    delete_node(W1)
    cause = "Cause: w1: no cloud controller manager was found"
    cluster.fails("site").says(cause)
    cluster.fails("verify").says(cause, f"^✗ {LINE}: w1 still has the taint")

    cluster.inventory.describe(INPUTS)
    cluster.run("site")
    assert_initialised()


def test_a_snapshot_is_restored_on_a_new_instance(cluster, vault, tmp_path):
    def kept():
        node = client.nodes()[CP1.name]
        return node["spec"]["podCIDRs"], node["metadata"]["labels"].get("example.org/owner")

    cluster.inventory.update(cluster_snapshot_directory=str(tmp_path / "archives"))
    client.kubectl("label", "node", CP1.name, "example.org/owner=platform", "--overwrite")
    before, listed = kept(), instances()
    cluster.run("snapshot", vault)
    machines.replace(CP1)
    publish(listed)
    launch(cluster, CP1, "d")
    cluster.run("restore", vault, restore=max((tmp_path / "archives").glob("*.tar")))
    wait_for("the controller", lambda: not is_tainted(client.nodes()[CP1.name]), seconds=120)
    assert_initialised()
    assert kept() == before
    assert "Pod admission denied" not in CP1.run("journalctl", "--unit=kubelet", "--no-pager")
    assert_healthy(cluster, NODES)
