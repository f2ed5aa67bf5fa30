# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A control plane boots with another address, and a worker gets one while it runs."""

from __future__ import annotations

import dataclasses

import pytest
from harness import client, in_use, repair, wording
from harness.checks import assert_changed_nothing
from harness.machines import CP1, CP2, CP3, NETWORK, W1, disconnect, docker, power_off, power_on
from harness.waiting import wait_for

MOVED = {CP1: dataclasses.replace(CP1, address=f"{NETWORK.addresses}111"), W1: dataclasses.replace(W1, address=f"{NETWORK.addresses}121")}


def boot_with(machine):
    power_off(machine)
    docker("wait", machine.container)
    docker("network", "disconnect", f"quorum-{NETWORK.name}", machine.container)
    docker("network", "connect", f"--ip={machine.address}", f"quorum-{NETWORK.name}", machine.container)
    power_on(machine)


def change_to(machine):
    machine.shell('route=$(ip route show default); ip -4 address flush dev eth0; ip address add "$1/24" dev eth0; ip route add $route', machine.address)


def members():
    return {member["name"]: (member["ID"], member["peerURLs"]) for member in client.etcd("cluster/member/list", {}, CP2)["members"]}


def identities():
    return {name: (node["metadata"]["uid"], node["metadata"]["labels"]) for name, node in client.nodes().items()}


@pytest.mark.needs(nodes=repair.NODES)
def test_a_control_plane_and_a_worker_move_at_once(cluster):
    repair.furnish()
    nodes, etcd, new = identities(), members(), MOVED[CP1].address
    CP1.shell("echo '# by the owner' >> /etc/kubernetes/manifests/kube-apiserver.yaml")
    with repair.nothing_lost((CP2, CP3, W1)):
        disconnect()
        boot_with(MOVED[CP1])
        change_to(MOVED[W1])
        for machine in MOVED.values():
            cluster.inventory.replace_host(machine.name, machine.name, ansible_host=machine.address)
        cluster.refuses("site").says("the address has changed", "quorum.kubeadm.repair")
        evidence = [f"{old.name}: {old.address} is in --node-ip.*; it has {machine.address} now" for old, machine in MOVED.items()]
        repair.repaired(cluster, "^Cause: cp1.*w1: the address has changed", *evidence, f"^✓ {wording.NO_DRIFT}")

    assert identities() == nodes
    assert members() == {**etcd, "cp1": (etcd["cp1"][0], [f"https://{new}:2380"])}
    for machine in MOVED.values():
        assert {"type": "InternalIP", "address": machine.address} in client.nodes()[machine.name]["status"]["addresses"]
    assert client.kubectl_at(MOVED[CP1], "get", "--raw=/readyz").strip() == "ok"
    assert "# by the owner" in CP1.read("/etc/kubernetes/manifests/kube-apiserver.yaml")
    assert_changed_nothing(cluster.run("site"))
    # By these, kubeadm finds etcd for the next join or upgrade.
    annotations = ("get", "pod", "etcd-cp1", "--namespace=kube-system", "--output=jsonpath={.metadata.annotations}")
    wait_for("the new address on etcd's mirror pod", lambda: f"https://{new}:2379" in client.kubectl(*annotations), seconds=90)
    in_use.assert_intact(W1)
