# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which address and which role a node gets, on machines with several networks and in several groups."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.plan import restoring

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, SIX, living, node, plan, request
from builders.new_nodes import LAN, OTHER, PUBLIC, connected, ip


def described(default: str, vip: str | None, prefix: int = 24, **pointing: str) -> dict[str, Any]:
    """A new cluster of machines in all three networks; `pointing` has the network of each variable."""
    networks = dict.fromkeys((default, PUBLIC, LAN, OTHER))
    return {
        "found": {host: node(host, **connected(host, *networks, prefix=prefix)) for host in SIX},
        "hosts": {host: {name: ip(network, host) for name, network in pointing.items()} for host in SIX},
        "inputs": {"cluster_endpoint_address": f"{vip}.10"} if vip else {"cluster_endpoint_address": None, "cluster_endpoint_type": "node_local"},
    }


def networks_of(made: Plan) -> set[str]:
    return {planned["address"].rpartition(".")[0] for planned in made["nodes"].values()}


CHOSEN = {
    "all point to the private network": (described(PUBLIC, LAN, ansible_host=LAN, ip=LAN), LAN),
    "the VIP alone": (described(PUBLIC, LAN), LAN),
    "SSH by the public address": (described(PUBLIC, LAN, ansible_host=PUBLIC), LAN),
    "ansible_host alone": (described(PUBLIC, None, ansible_host=LAN), LAN),
    "ip behind a public VIP": (described(PUBLIC, PUBLIC, ansible_host=PUBLIC, ip=LAN), LAN),
    "ip names the public address": (described(PUBLIC, LAN, ip=PUBLIC), PUBLIC),
    "nothing points elsewhere": (described(PUBLIC, PUBLIC, ansible_host=PUBLIC), PUBLIC),
    "ansible_host is translated": (described(LAN, None, ansible_host="192.0.2"), LAN),
    "a management network": (described(LAN, LAN, ansible_host=OTHER), LAN),
    "a management network without a VIP": (described(LAN, None, ansible_host=OTHER), LAN),
    "a VIP in the clients' network": (described(LAN, OTHER), LAN),
    "a default route through NAT": (described(OTHER, LAN, ansible_host=LAN), LAN),
    "the input comes first": (described(PUBLIC, LAN, ip=LAN, cluster_node_address=OTHER), OTHER),
}
AMBIGUOUS = {
    "a public VIP": (described(PUBLIC, PUBLIC, ansible_host=LAN), PUBLIC, LAN),
    "two private networks": (described(PUBLIC, LAN, ansible_host=OTHER), PUBLIC, OTHER),
    "a VPN": (described(PUBLIC, None, prefix=32, ansible_host=OTHER), PUBLIC, OTHER),
    "ip against the VIP and the default route": (described(LAN, LAN, ip=OTHER), LAN, OTHER),
}


@pytest.mark.parametrize(("cluster", "network"), CHOSEN.values(), ids=CHOSEN)
def test_the_address_of_a_new_node(cluster: dict[str, Any], network: str) -> None:
    made = plan(**cluster)
    assert networks_of(made) == {network}
    assert made["nodes"]["cp1"]["init_configuration"]["localAPIEndpoint"]["advertiseAddress"] == ip(network, "cp1")
    assert all(f"{host} {ip(network, host)}" in "\n".join(made["summary"]) for host in SIX)


@pytest.mark.parametrize(("cluster", "default", "other"), AMBIGUOUS.values(), ids=AMBIGUOUS)
def test_an_ambiguous_address_is_refused_with_advice_that_works(cluster: dict[str, Any], default: str, other: str) -> None:
    with pytest.raises(Refused) as refused:
        plan(**cluster)
    assert [problem.subject for problem in refused.value.problems] == [f"cluster_node_address of {host}" for host in SIX]
    for network in (default, other):
        assert f"`cluster_node_address: {ip(network, 'cp1')}`" in refused.value.problems[0].write
        hosts = {host: {**variables, "cluster_node_address": ip(network, host)} for host, variables in cluster["hosts"].items()}
        assert networks_of(plan(**{**cluster, "hosts": hosts})) == {network}


def built_in(network: str, **pointing: Any) -> dict[str, Any]:
    """A cluster in one of two networks, which w3 has yet to join."""
    found = {host: {**facts, **connected(host, PUBLIC, LAN), "node_ip": None if host == "w3" else ip(network, host)} for host, facts in living("w3").items()}
    nodes = [{**one, "addresses": [ip(network, one["name"])]} for one in CLUSTER["nodes"] if one["name"] != "w3"]
    return {**described(PUBLIC, LAN, **pointing), "found": found, "cluster": {**CLUSTER, "nodes": nodes}}


def test_a_cluster_on_public_addresses_stays_there_and_says_so() -> None:
    made = plan(**built_in(PUBLIC, ansible_host=LAN, ip=LAN))
    assert (networks_of(made), made["joining"]) == ({PUBLIC}, ["w3"])
    (warning,) = made["warnings"]
    assert warning.startswith("w3: gets the public address 203.0.113.23, not 198.18.64.23 (the variable ip, ansible_host")


def test_a_cluster_on_private_addresses_stays_there() -> None:
    made = plan(**built_in(LAN, ansible_host=PUBLIC))
    assert (networks_of(made), made["warnings"]) == ({LAN}, [])


@pytest.mark.parametrize("network", [PUBLIC, LAN])
@pytest.mark.parametrize("procedure", ["renew_certificates", "restore"])
def test_members_keep_their_addresses_while_no_api_server_answers(network: str, procedure: str) -> None:
    silent: dict[str, Any] = {**built_in(network, ansible_host=LAN), "cluster": None}
    asked = request(**silent, procedure=procedure)
    asked = restoring(asked, None) if procedure == "restore" else asked
    situation = look(asked, read_inputs(asked.variables))
    assert [str(host.address) for host in situation.nodes] == [ip(network, host) for host in SIX]


def test_separate_proxies_follow_the_nodes() -> None:
    cluster = described(PUBLIC, LAN)
    cluster["found"] |= {host: node(host, **connected(host, PUBLIC, LAN)) for host in ("lb1", "lb2")}
    assert plan(**cluster, proxies=("lb1", "lb2"))["proxies"]["lb1"]["statistics_address"] == ip(LAN, "lb1")


def test_proxies_in_different_subnets_are_told_of_node_local() -> None:
    docker = {"name": "docker0", "addresses": [{"address": "172.17.0.1", "prefix": 16}]}
    found = {host: node(host, **connected(host, network)) for host, network in zip(CONTROL_PLANES, (LAN, OTHER, "192.168.10"))}
    for facts in found.values():
        facts["interfaces"].append(docker)
    with pytest.raises(Refused) as refused:
        plan(found=found)
    (problem,) = refused.value.problems
    assert "write cluster_endpoint_type: node_local and remove cluster_endpoint_address" in problem.write
    assert list(plan(found=found, inputs={"cluster_endpoint_type": "node_local", "cluster_endpoint_address": None})["proxies"]) == list(SIX)


def test_proxies_in_one_subnet_are_told_which() -> None:
    with pytest.raises(Refused, match="a network that all proxies share: 198.18.64.0/24"):
        plan(inputs={"cluster_endpoint_address": "192.0.2.10"})


def test_a_host_in_both_groups_is_a_control_plane_without_the_taint() -> None:
    own = {"nodeRegistration": {"taints": [{"key": "own", "effect": "NoSchedule"}]}}
    hosts = {"cp2": {"cluster_node_taints": ["gpu:NoSchedule"]}, "cp3": {"cluster_kubeadm_node_config": own}}
    made = plan(workers=(*CONTROL_PLANES, "w1"), hosts=hosts)
    documents = {host: kubeadm_config.init_configuration(planned["init_configuration"]) for host, planned in made["nodes"].items()}
    assert [[taint["key"] for taint in documents[host]["nodeRegistration"]["taints"]] for host in CONTROL_PLANES] == [[], ["gpu"], ["own"]]
    assert (made["joining_control_planes"], made["joining_workers"], made["order"]["workers"]) == (["cp2", "cp3"], ["w1"], ["w1"])
    assert "  cp1, cp2       also in workers: no control-plane taint" in made["summary"]


def test_a_procedure_visits_such_a_host_once() -> None:
    made = plan(workers=SIX, found=living(), cluster=CLUSTER, procedure="reboot", words={"reboot_all": True})
    assert sorted([*made["order"]["control_planes"], *made["order"]["workers"]]) == list(SIX)


@pytest.mark.parametrize(
    ("name", "group"),
    [("worker_nodes", "workers"), ("k8s-workers", "workers"), ("gpu_workers", "workers"), ("master_nodes", "control_planes"), ("db_servers", None)],
)
def test_groups_that_look_like_ours(name: str, group: str | None) -> None:
    assert inventory_groups.meant(name) == group


def test_hosts_of_other_groups_are_named_with_their_group() -> None:
    groups = {"all": ["cp1", "w1", "w2", "db1"], "db": ["db1"], "rack": ["cp1"], "workers": ["w1"], "gpu_workers": ["w1", "w2"], "ungrouped": ["localhost"]}
    assert inventory_groups.outside(groups, {"cp1", "w1"}) == ["Plan: hosts of other groups are not part of the cluster: gpu_workers (w2), db (db1)."]
    assert not inventory_groups.outside(groups, groups["all"])
