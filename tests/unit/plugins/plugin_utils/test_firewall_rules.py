# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has to reach whom: what firewalls let in, and what is tried."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, SIX, living, plan, request
from builders.firewall_rules import let_in
from builders.refusals import told

NFTABLES = {"cluster_firewall": "nftables"}


def test_what_each_host_lets_in() -> None:
    made = plan()
    every_node = {"10250/tcp": ["control planes", "nodes", "pods"], "4789/udp": ["nodes"], "51820-51821/udp": ["nodes"], "5473/tcp": ["nodes"]}
    assert let_in(made, "w1") == every_node
    assert let_in(made, "cp1") == {
        "16443/tcp": ["any"],
        # Only the user knows where monitoring is.
        "1080/tcp": [],
        "16445/tcp": ["proxies"],
        "6443/tcp": ["nodes", "pods", "proxies"],
        "2379/tcp": ["control planes"],
        "2380/tcp": ["control planes"],
        "/vrrp": [ADDRESSES["cp2"], ADDRESSES["cp3"]],
        **every_node,
    }
    assert made["firewall"]["peers"] == {
        "nodes": [ADDRESSES[host] for host in SIX],
        "pods": ["10.244.0.0/16"],
        "control planes": [ADDRESSES[host] for host in CONTROL_PLANES],
        "proxies": [ADDRESSES[host] for host in CONTROL_PLANES],
    }


@pytest.mark.parametrize(
    ("encapsulation", "expected"),
    [("vxlan", {"4789/udp"}), ("ipip_cross_subnet", {"/ipencap", "179/tcp"}), ("none", {"179/tcp"})],
)
def test_what_calico_needs(encapsulation: str, expected: set[str]) -> None:
    opened = let_in(plan(inputs={"cluster_calico_encapsulation": encapsulation}), "w1")
    assert set(opened) - {"10250/tcp", "51820-51821/udp", "5473/tcp"} == expected


@pytest.mark.parametrize("kind", ["load_balancer", "node_local", "external"])
def test_without_an_entrance_of_ours_clients_come_to_the_api_servers(kind: str) -> None:
    inputs = {"cluster_endpoint_type": kind, "cluster_endpoint_address": "203.0.113.7" if kind == "load_balancer" else None}
    resolved = {host: {**found, "resolved": {"addresses": ["203.0.113.7"], "hosts_file": [], "stale_copies": []}} for host, found in living(*SIX).items()}
    opened = let_in(plan(inputs=inputs, found=resolved), "cp1")
    assert opened["6443/tcp"] == ["any"] and "16443/tcp" not in opened and "/vrrp" not in opened


def test_the_users_own_ports_and_those_of_ssh() -> None:
    hosts: dict[str, Any] = {"w1": {"cluster_firewall_ports": [{"port": "30000-32767/udp"}, {"port": "9100/tcp", "from": ["pods"]}], "ansible_port": 2222}}
    found = living(*SIX)
    found["w1"]["listening"] = [{"port": 22, "address": "::", "process": "sshd"}, {"port": 80, "address": "::", "process": "nginx"}]
    made = plan(hosts=hosts, found=found)
    assert let_in(made, "w1").items() >= {"30000-32767/udp": ["any"], "9100/tcp": ["pods"]}.items()
    assert made["firewall"]["ssh_ports"]["w1"] == [22, 2222] and made["firewall"]["ssh_ports"]["w2"] == [22]


@pytest.mark.parametrize(
    ("listening", "expected"),
    [
        # systemd listens for a sshd that is started by a connection; beside one that listens itself, it does so for others.
        ([(2022, "systemd")], [22, 2022]),
        ([(2022, "sshd"), (9090, "systemd")], [22, 2022]),
    ],
)
def test_who_listens_for_ssh(listening: list[tuple[int, str]], expected: list[int]) -> None:
    found = living(*SIX)
    found["w1"]["listening"] = [{"port": port, "address": "::", "process": process} for port, process in listening]
    assert plan(found=found)["firewall"]["ssh_ports"]["w1"] == expected


def test_an_old_ufw_cannot_let_routers_hear_each_other() -> None:
    found = living(*SIX)
    found["cp2"]["system"] = {**found["cp2"]["system"], "id": "ubuntu", "version_id": "22.04"}
    assert told(request(inputs={"cluster_firewall": "ufw"}, found=found)) == [
        "cluster_firewall: ufw on cp2: ufw before 0.36.2 cannot let VRRP in; write nftables"
    ]
    assert told(request(inputs=NFTABLES, found=found)) == []


def test_who_leaves_is_let_in_no_more() -> None:
    made = plan(found=living(), cluster=CLUSTER, procedure="remove_node", words={"remove": "w3"})
    assert ADDRESSES["w3"] not in made["firewall"]["peers"]["nodes"] and "w3" not in made["firewall"]["openings"]


def tried(made: Plan, host: str) -> dict[str, list[int]]:
    """The ports that are tried from a host."""
    return {other: [one["port"] for one in made["places"][host] if one["host"] == other] for other in {one["host"] for one in made["places"][host]}}


def test_what_is_tried_before_machines_join() -> None:
    assert tried(plan(), "w1") == {host: [16443, 6443] for host in CONTROL_PLANES}
    others = dict.fromkeys(("cp2", "cp3"), [16443, 16445, 6443, 2379, 2380, 10250])
    assert tried(plan(), "cp1") == {**others, **dict.fromkeys(("w1", "w2", "w3"), [10250])}
    # Workers need nothing of each other that cannot wait, and those that are in the cluster have been tried.
    late = plan(found=living("w3"), cluster=CLUSTER)
    assert {host: tried(late, host) for host in ("cp1", "w1")} == {"cp1": {"w3": [10250]}, "w1": {}}
    assert not any(plan(found=living(), cluster=CLUSTER)["places"].values())
    assert not any(plan(found=living(), cluster=CLUSTER, procedure="reboot")["places"].values())


def test_to_verify_everything_is_tried_but_hosts_that_do_not_answer() -> None:
    made = plan(found={**living(), "cp3": None}, cluster=CLUSTER, procedure="verify")
    assert set(tried(made, "w1")) == {"cp1", "cp2"} and set(tried(made, "cp1")) == {"cp2", "w1", "w2", "w3"}


def test_firewalls_that_a_run_excludes() -> None:
    arguments: dict[str, Any] = {"inputs": NFTABLES, "found": living("w3"), "cluster": CLUSTER}
    assert told(request(**arguments, run=("w3",))) == [
        "w3: joins, but this run excludes cp1, cp2 and cp3, whose firewall has to let it in; add them to --limit, or run without it"
    ]
    made = plan(**arguments, run=(*CONTROL_PLANES, "w3"))
    assert made["warnings"] == ["w1 and w2: excluded from this run, so its firewall does not let in w3. Run again without --limit."]
    assert plan(found=living("w3"), cluster=CLUSTER, run=("w3",))["warnings"] == []


def test_the_port_of_a_new_health_reporter_is_tried_before_haproxy_depends_on_it() -> None:
    found = living()
    found["cp2"]["listening"] = [one for one in found["cp2"]["listening"] if one["port"] != 16445]
    made = plan(found=found, cluster=CLUSTER)
    assert {host: tried(made, host) for host in ("cp1", "cp2", "w1")} == {"cp1": {"cp2": [16445]}, "cp2": {}, "w1": {}}
