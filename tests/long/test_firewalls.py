# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Machines whose firewalls drop what nobody has allowed."""

from __future__ import annotations

import pytest
from harness import machines
from harness.checks import assert_converged, assert_drill_holds
from harness.machines import CONTROL_PLANES, CP1, CP2, W1, Machine
from harness.waiting import in_parallel

NODES = (*CONTROL_PLANES, W1)
STRANGER = Machine("stranger", "198.18.64.99")
ETCD, KUBELET, STATISTICS = (CP1, 2379), (W1, 10250), (CP1, 1080)


def reaches(source, address, port):
    status = source.status("timeout", "2", "bash", "-c", f"exec 3<> /dev/tcp/{address}/{port}")
    # Connected, refused, timed out.
    assert status in (0, 1, 124)
    return status == 0


def assert_built_and_guarded(cluster):
    cluster.run("site")
    assert_converged(cluster, NODES)
    # After the last fault a machine boots with its rules.
    assert_drill_holds(cluster, drill_faults=["haproxy_killed", "api_server_killed", "active_router_powered_off"], drill_repeats=1)
    machines.create(STRANGER)
    assert reaches(STRANGER, "198.18.64.10", 16443)
    for node, port in (ETCD, KUBELET, STATISTICS):
        assert reaches(node, node.address, port), "nothing listens there"
        assert not reaches(STRANGER, node.address, port)


@pytest.mark.needs(nodes=NODES, built=False)
def test_a_port_that_is_closed_by_hand_is_named_and_nftables_lets_a_stranger_reach_only_the_api(cluster):
    rule = ("INPUT", "--protocol", "tcp", "--dport", "2380", "--jump", "DROP")
    CP2.install("iptables")
    CP2.run("iptables", "--insert", *rule)
    cluster.fails("site").says(r"cp2 port 2380 \(etcd.*no answer")
    assert [(node, path) for node in NODES for path in ("/etc/kubernetes", "/etc/containerd") if node.exists(path)] == []
    CP2.run("iptables", "--delete", *rule)

    cluster.inventory.describe({"cluster_firewall": "nftables", "cluster_firewall_default": "drop"})
    assert_built_and_guarded(cluster)

    cluster.inventory.describe({"cluster_firewall": "none"})
    cluster.run("site")
    assert reaches(STRANGER, CP1.address, 2379)


@pytest.mark.needs({"cluster_firewall": "firewalld"}, nodes=NODES, built=False)
def test_firewalld_lets_a_stranger_reach_only_the_api(cluster):
    # It runs at once, and its zone lets SSH in.
    in_parallel(lambda node: node.install("firewalld", "netbase"), NODES)
    assert_built_and_guarded(cluster)
