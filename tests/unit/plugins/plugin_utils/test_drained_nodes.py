# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run on few nodes of a large cluster reads only their pods."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.filter._hostvars import node_names
from ansible_collections.quorum.kubeadm.plugins.modules.cluster_info import drain_facts

from builders.machines import objects


@pytest.mark.parametrize(("name", "expected"), [("w1.lan", ["w1.lan", "cp1"]), (None, [])])
def test_all_nodes_count_unless_every_member_knows_its_name(name, expected):
    found = {"w1": {"node": {"state": "worker", "node_name": name}}, "proxy": {"node": {"state": "clean", "node_name": None}}, "dead": {"problem": "down"}}
    elsewhere = [{"node": {"state": "control_plane", "node_name": "cp1"}}]
    assert node_names(found, {host: {"found": result} for host, result in found.items()}, elsewhere) == expected


@pytest.mark.parametrize(("drained", "first_field"), [(["w3"], "spec.nodeName=w3"), (["w3", "w4"], "status.phase!=Succeeded"), ([], "status.phase!=Succeeded")])
def test_pods_are_listed_by_node_for_up_to_a_tenth_of_the_nodes(drained, first_field):
    lists, selectors = {"/api/v1/nodes": objects("drain/nodes.json") * 5, "/api/v1/pods": objects("drain/pods.json")}, []

    def pages(path, selector="", _size=0):
        selectors.append(selector)
        return lists.get(path, [])

    assert list(drain_facts(SimpleNamespace(pages=pages), True, drained)["unmanaged"].values()) == [["shop/bare"]]
    assert [one.partition(",")[0] for one in selectors if one] == [first_field]
