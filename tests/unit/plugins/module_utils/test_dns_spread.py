# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a pod of CoreDNS is replaced."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import dns_spread

from .test_addons import Cluster, crashing, pod

TOGETHER = [pod("kube-dns"), pod("kube-dns")]
APART = [pod("kube-dns"), pod("kube-dns", "cp2")]
CONTROL_PLANE = {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}
NOT_READY = {"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}


class WithNodes(Cluster):
    def __init__(self, *states, taints):
        super().__init__(*states)
        self.nodes = [{"metadata": {"name": "cp1"}, "spec": {}}, {"metadata": {"name": "cp2"}, "spec": {"taints": taints}}]
        self.deleted = []

    def run(self, argv, stdin, seconds):
        if "delete" in argv:
            self.deleted.append(argv[argv.index("pod") + 1])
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
