# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work for a plan grows with the number of nodes, not with its square."""

from __future__ import annotations

import cProfile
import pstats

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, request
from builders.samples import clean_machine

MEMBER = ("state", "ca_hash", "listening", "kubelet")


def calls(count, procedure, built):
    addresses = {f"s{number}": f"198.18.64.{50 + number}" for number in range(count)}
    found = {host: clean_machine(host, address) for host, address in addresses.items()}
    cluster = None
    if built:
        there = living()
        found = {host: {**node, **{key: there["w1"][key] for key in MEMBER}, "node_name": host} for host, node in found.items()}
        found |= {host: there[host] for host in CONTROL_PLANES}
        workers = [{**CLUSTER["nodes"][-1], "name": host, "addresses": [address]} for host, address in addresses.items()]
        cluster = {**CLUSTER, "nodes": [*CLUSTER["nodes"][:3], *workers]}
    asked = request(workers=tuple(addresses), found=found, cluster=cluster, procedure=procedure)
    with cProfile.Profile() as profile:
        make_plan(asked)
    return pstats.Stats(profile).total_calls


@pytest.mark.parametrize(("procedure", "built"), [("site", False), ("site", True), ("verify", True), ("reboot", True), ("reconfigure", True)])
def test_function_calls_for_each_further_node(procedure, built):
    _warm, few, more, most = (calls(count, procedure, built) for count in (2, 10, 40, 200))
    assert (most - more) / 160 < 1.1 * (more - few) / 30


def test_a_row_with_many_hosts_does_not_widen_the_others():
    assert aligned([([f"w{number}" for number in range(30)], "join"), (["cp1"], "first"), (["endpoint"], "there")])[1] == "  cp1       first"
