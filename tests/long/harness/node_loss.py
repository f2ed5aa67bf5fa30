# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster that the tests of a lost machine share."""

from __future__ import annotations

import pytest

from . import client, machines
from .commands import ROOT
from .waiting import wait_for

SYSTEM, VIP = "--namespace=kube-system", f"{machines.NETWORK.addresses}10"
NODES = (*machines.CONTROL_PLANES, machines.W1, machines.W2)
BUDGET = 10
# The kernel would close the connections of a killed container, which a machine without power cannot do.
POWER_OFF = ["sh", "-c", '"$0" off "$1" && docker kill "$1"', str(ROOT / "lab/cable"), machines.NETWORK.containers + "{host}"]
# By default containerd reads the statistics of every container each second.
OFF = {"cluster_containerd_config": {"plugins": {"io.containerd.cri.v1.runtime": {"stats_collect_period": "30s"}}}}
ON = {
    **OFF,
    "cluster_node_loss_budget": BUDGET,
    "cluster_reserve_resources": True,
    "cluster_dns_on_every_node": True,
    "cluster_pods_use_endpoint": True,
    "cluster_orderly_shutdown": True,
}

KUBERNETES_DEFAULTS = {**OFF, **dict.fromkeys(ON.keys() - OFF.keys(), False), "cluster_node_loss_budget": 0}

needs = pytest.mark.needs(ON, NODES, reusable=True)


def slices(service):
    return client.get("endpointslices", "--all-namespaces", f"--selector=kubernetes.io/service-name={service}")["items"]


def api_targets():
    return {one["metadata"]["name"]: [(entry["addresses"][0], one["ports"][0]["port"]) for entry in one["endpoints"] or []] for one in slices("kubernetes")}


def nodes_with_own_dns():
    ready = [entry for one in slices("kube-dns") for entry in one["endpoints"] or [] if entry["conditions"]["ready"]]
    return {hint["name"] for entry in ready for hint in entry.get("hints", {}).get("forNodes", [])}


def assert_dns_and_api(address=VIP):
    assert api_targets() == {name: [(address, 16443)] for name in ("kubernetes", "kubernetes-endpoint")}
    wait_for("DNS on every node", nodes_with_own_dns, accept=lambda seen: seen == {node.name for node in NODES}, seconds=60)
    first, second = (one["spec"]["template"]["spec"]["containers"] for one in client.get("deployment/coredns", "daemonset/coredns-node", SYSTEM)["items"])
    assert first == second
