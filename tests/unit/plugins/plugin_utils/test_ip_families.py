# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans of clusters with IPv6, and what verify says of them."""

import copy

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from builders.cluster_plan import CLUSTER, living, plan
from builders.ip_families import DUAL, IPV6_FIRST, ipv6, node_ip, with_ipv6
from builders.verification import healthy

SECOND = "cluster_endpoint_second_address"


@pytest.mark.parametrize(("networks", "expected"), [(DUAL, "198.18.64.11,fd00::11"), (IPV6_FIRST, "fd00::11,198.18.64.11")])
def test_nodes_have_the_first_family_and_never_a_virtual_ip(networks, expected):
    made = plan(inputs={**networks, SECOND: "fd00::10"}, found=with_ipv6(cp1="fd00::10"))
    assert node_ip(made, "cp1") == expected
    assert (made["proxies"]["cp1"]["listen_address"], made["proxies"]["cp1"]["address"]) == ("::", "198.18.64.11")
    assert "fd00::10" in made["kubeadm"]["cluster_configuration"]["apiServer"]["certSANs"]


@pytest.mark.parametrize("networks", [DUAL, IPV6_FIRST])
def test_a_member_keeps_its_addresses_when_it_gets_another(networks):
    cluster = {**copy.deepcopy(CLUSTER), **{name.removeprefix("cluster_"): value for name, value in networks.items()}}
    for one in cluster["nodes"]:
        one["addresses"].append(ipv6(one["name"]))
    made = plan(inputs=networks, found=with_ipv6(living(), w1="fd00::99"), cluster=cluster)
    assert set(node_ip(made, "w1").split(",")) == {"198.18.64.21", "fd00::21"}


@pytest.mark.parametrize(
    ("inputs", "words"),
    [
        ({SECOND: "198.18.64.9"}, "is IPv4, as cluster_endpoint_address is"),
        ({SECOND: "fd00::12"}, "is in use by cp2"),
        ({SECOND: "fd00::1"}, "is in use by a gateway"),
        ({SECOND: "fd01::10"}, "is in no network of the interface that has 198.18.64.10 on cp1, cp2 and cp3"),
        ({SECOND: "fd00::10", "cluster_endpoint_type": "load_balancer"}, "load_balancer has no virtual IP"),
    ],
)
def test_a_wrong_second_address_is_refused(inputs, words):
    with pytest.raises(Refused, match=f"{SECOND}: .*{words}"):
        plan(inputs=inputs, found=with_ipv6())


def test_a_second_address_that_a_neighbour_answers_for_is_refused():
    found = with_ipv6()
    found["cp2"]["second_taken_by"] = "02:42:c6:12:40:63"
    with pytest.raises(Refused, match="in use by the machine with the hardware address 02:42:c6:12:40:63"):
        plan(inputs={SECOND: "fd00::10"}, found=found)


def test_the_first_family_needs_a_route_to_its_services():
    found = with_ipv6()
    found["w1"]["routes"].pop()
    with pytest.raises(Refused, match="w1: has no IPv6 default route, and none to the Services' network fd00:10:96::/112"):
        plan(inputs=IPV6_FIRST, found=found)


def failed(world):
    return [check.detail for check in world.verdict() if check.passed is False]


def test_verify_wants_both_virtual_ips_on_one_proxy():
    world = healthy()
    world.plan["inputs"]["endpoint_second_address"] = "FD00::10"
    for host, found in world.found.items():
        found["interfaces"] = [{"addresses": [{"address": {"cp1": "198.18.64.10", "cp2": "fd00::10"}.get(host)}]}]
    assert failed(world) == ["198.18.64.10 is on cp1, but fd00::10 is on cp2: run `ansible-playbook quorum.kubeadm.apply`"]


def test_verify_wants_a_service_of_the_second_family():
    world = healthy()
    world.pods["services"] = [{"node": "w1", "family": "IPv6", "ok": False, "error": "TIMEOUT"}]
    assert "a pod has only one address" in failed(world)[0]
    for pod in world.pods["pods"]:
        pod["addresses"] = pod["addresses"] * 2
    assert failed(world) == ["on w1: an IPv6 Service does not answer: TIMEOUT"]
