# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a pod of CoreDNS is replaced."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons import dns_spread
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result

from builders.addons import Cluster, crashing, pod

TOGETHER = [pod("kube-dns"), pod("kube-dns")]
APART = [pod("kube-dns"), pod("kube-dns", "cp2")]
CONTROL_PLANE = {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}
NOT_READY = {"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}


class WithNodes(Cluster):
    def __init__(self, *states, taints):
        super().__init__(*states)
        self.nodes = [{"metadata": {"name": "cp1"}, "spec": {}}, {"metadata": {"name": "cp2"}, "spec": {"taints": taints}}]
        self.deleted, self.annotated = [], []

    def run(self, argv, stdin, seconds):
        if "delete" in argv or "annotate" in argv:
            (self.deleted if "delete" in argv else self.annotated).append(argv[argv.index("pod") + 1])
            return Result(0, "", "")
        return Result(0, json.dumps({"kind": "NodeList", "items": self.nodes}), "") if "--raw" in argv else super().run(argv, stdin, seconds)


def test_one_pod_is_deleted_and_its_replacement_awaited():
    cluster = WithNodes(TOGETHER, TOGETHER[:1], TOGETHER[:1], APART, taints=[CONTROL_PLANE])
    assert dns_spread.spread(cluster.kubectl, cluster.sleep) == ("kube-dns-cp1", ["cp1", "cp2"])
    assert cluster.deleted == ["kube-dns-cp1"]


@pytest.mark.parametrize(
    ("pods", "taints"),
    [(APART, []), (TOGETHER[:1], []), ([pod("kube-dns"), crashing("kube-dns")], []), (TOGETHER, [NOT_READY])],
    ids=["spread already", "one replica", "only one is ready", "no other node"],
)
def test_no_pod_is_deleted(pods, taints):
    cluster = WithNodes(pods, taints=taints)
    assert dns_spread.spread(cluster.kubectl, cluster.sleep)[0] == ""
    assert cluster.deleted == []


@pytest.mark.parametrize(("check_mode", "deleted"), [(False, ["kube-dns-cp1"]), (True, [])])
def test_pods_on_one_node_are_spread_although_no_node_has_joined(check_mode, deleted):
    cluster = WithNodes(TOGETHER, APART, taints=[])
    assert dns_spread.spread(cluster.kubectl, cluster.sleep, new_nodes=False, check_mode=check_mode)[0] == "kube-dns-cp1"
    assert (cluster.deleted, cluster.annotated) == (deleted, [])


def test_without_new_nodes_none_is_awaited():
    cluster = WithNodes(TOGETHER, taints=[NOT_READY])
    assert dns_spread.spread(cluster.kubectl, lambda _seconds: pytest.fail("it waits"), new_nodes=False)[0] == ""


def test_a_replacement_on_the_same_node_is_not_repeated_until_nodes_join():
    cluster = WithNodes(TOGETHER, taints=[])
    dns_spread.spread(cluster.kubectl, cluster.sleep, new_nodes=False)
    assert cluster.annotated == ["kube-dns-cp1"]
    tried = pod("kube-dns")
    tried["metadata"]["annotations"] = {dns_spread.IN_VAIN: "true"}
    for new_nodes in (False, True):
        cluster = WithNodes([tried, pod("kube-dns")], taints=[])
        assert bool(dns_spread.spread(cluster.kubectl, cluster.sleep, new_nodes=new_nodes)[0]) is new_nodes
