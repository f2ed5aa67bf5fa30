# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clones, slips in ansible_host and machines of other clusters: a run works on what is named, or on nothing."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.filter._hostvars import serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request

from builders.authority import authority
from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, OTHERS, OURS, cluster, control_plane, living, node, request, with_vip, worker
from builders.removal import asked, dead, member, removing

WITHOUT_W3 = cluster(nodes=[one for one in CLUSTER["nodes"] if one["name"] != "w3"])


def files_of(original: str) -> dict[str, Any]:
    address = ADDRESSES[original]
    read = {"flags": {"--node-ip": [address]}, "without_ca_key": {}, "former": [], "restarted": False}
    return {"node_name": original, "node_ip": address, "damage": {"address": read}}


def cloned(**differs: Any) -> dict[str, Any]:
    """w3 is a copy of w2, with its /etc/machine-id."""
    return {"found": {**living(), "w3": worker("w3", **files_of("w2"), condition=worker("w2")["condition"], **differs)}, "cluster": WITHOUT_W3}


def problems(made: Request) -> list[str]:
    with pytest.raises(Refused) as refusal:
        make_plan(made)
    return [str(problem) for problem in refusal.value.problems]


def assert_only_wiped(made: Any, host: str, original: str) -> None:
    assert made["todo"] == [host] and not made["visits"][host]["enters"]
    assert made["visits"][host]["name"] != original and made["leaving"][host]["addresses"] == [ADDRESSES.get(host, host)]
    assert made["notes"][host] == f"is a copy of {original}, which is left alone"


@pytest.mark.parametrize("differs", [{}, {"hostname": "w2"}, {"state": "half_joined"}], ids=["renamed", "same host name", "after a killed removal"])
def test_a_cloned_worker_is_wiped_alone(differs: dict[str, Any]) -> None:
    assert_only_wiped(removing("w3", **cloned(**differs)), "w3", "w2")


def test_a_clone_that_the_inventory_names_by_its_address() -> None:
    state, host = cloned(hostname="w2"), ADDRESSES["w3"]
    assert_only_wiped(removing(host, workers=("w1", "w2", host), found={**living(), host: state["found"]["w3"]}, cluster=WITHOUT_W3), host, "w2")


def test_the_original_may_be_down() -> None:
    assert_only_wiped(removing("w3", found={**cloned()["found"], "w2": None}, cluster=dead("w2")["cluster"], run=(*CONTROL_PLANES, "w1", "w3")), "w3", "w2")


@pytest.mark.parametrize("kind", ["machine_id", "product_uuid"])
def test_an_original_outside_the_inventory_is_known_by_its_ids(kind: str) -> None:
    found = cloned()["found"]
    found["w3"]["condition"][kind] = "b"
    nodes = [{**one, "machine": {kind: "a"}} for one in WITHOUT_W3["nodes"]]
    assert_only_wiped(removing("w3", workers=("w1", "w3"), found=found, cluster=cluster(nodes=nodes)), "w3", "w2")


def test_without_evidence_nothing_is_done_unless_the_node_is_named() -> None:
    (problem,) = problems(asked("w3", workers=("w1", "w3"), **cloned()))
    assert "w2 of the cluster runs at 198.18.64.22" in problem and "-e remove=w2`; if it is a copy, add w2 to the inventory" in problem
    assert removing("w2", workers=("w1", "w3"), **cloned())["visits"]["w3"]["enters"]


@pytest.mark.parametrize("first", [True, False])
def test_a_cloned_control_plane_costs_etcd_no_member(first: bool) -> None:
    found = {**living(), "cp4": control_plane("cp4", **files_of("cp2"))}
    made = removing("cp4", control_planes=("cp4", *CONTROL_PLANES) if first else (*CONTROL_PLANES, "cp4"), found=found)
    assert_only_wiped(made, "cp4", "cp2")
    assert made["primary"] == "cp1" and not any("etcd has" in line for line in made["summary"])
    assert serving(["cp4", "cp2"], {host: {"found": {"node": one}} for host, one in found.items()}) == ["cp2", "cp4"]


def test_a_snapshot_is_not_taken_on_a_clone() -> None:
    found = {**living(), "cp4": control_plane("cp4", **files_of("cp2"))}
    assert make_plan(request(procedure="snapshot", control_planes=("cp4", *CONTROL_PLANES), found=found, cluster=CLUSTER))["primary"] == "cp1"


def with_etcd_hosts(made: Request, **third: Any) -> Request:
    """The machines lb1, lb2 and cp4 are the hosts of a dedicated etcd."""
    hosts = ("lb1", "lb2", "cp4")
    etcd = {"ca_hash": OURS, "has_ca_key": True, "dedicated": False, "name": None, "address": None}
    found: dict[str, Any] = {host: {**one, "etcd": etcd} if host in CONTROL_PLANES else one for host, one in made.found.items()}
    for host in hosts:
        found[host] = node(host, etcd={**etcd, "dedicated": True, "name": host, "address": ADDRESSES[host], **(third if host == "cp4" else {})})
    external = {"members": [member(host) for host in hosts[:2]], "problem": None}
    variables = {host: {**made.variables["cp1"], "cluster_etcd_topology": "dedicated"} for host in found}
    endpoints = [f"https://{ADDRESSES[host]}:2379" for host in hosts[:2]]
    documents = {**CLUSTER["documents"], "cluster": f"clusterName: kubernetes\netcd:\n  external:\n    endpoints: {endpoints}\n"}
    there: Any = cluster(etcd_members=[], external_etcd=external, documents=documents)
    return replace(made, etcd_hosts=hosts, found=found, variables=variables, run=frozenset(found), cluster=there)


def test_a_cloned_etcd_host_costs_etcd_no_member() -> None:
    assert_only_wiped(make_plan(with_etcd_hosts(asked("cp4"), name="lb2", address=ADDRESSES["lb2"])), "cp4", "lb2")


@pytest.mark.parametrize(("procedure", "words"), [("remove_node", {"remove": "cp4"}), ("reset", {"reset": "kubernetes"})])
def test_an_etcd_host_of_another_cluster_is_left_alone(procedure: str, words: dict[str, str]) -> None:
    made = with_etcd_hosts(request(procedure=procedure, words=words, found=living()), ca_hash=OTHERS)
    assert [problem.partition(";")[0] for problem in problems(made)] == ["cp4: has the etcd of another cluster"]


@pytest.mark.parametrize(("procedure", "words"), [("remove_node", {"remove": "lb2"}), ("reset", {"reset": "kubernetes"})])
def test_a_proxy_of_another_cluster_is_left_alone(procedure: str, words: dict[str, str]) -> None:
    ours, others = authority("kubernetes").pem, authority("kubernetes").pem

    def trusting(pem: str) -> Request:
        found = {host: {**one, "ca_hash": public_key_pin(ours)} for host, one in living().items()} | {"lb2": node("lb2", proxy_authorities=pem)}
        return request(procedure=procedure, words=words, proxies=("lb1", "lb2"), found=found, cluster=CLUSTER)

    assert [problem.partition(";")[0] for problem in problems(trusting(others))] == ["lb2: has the HAProxy of another cluster"]
    assert make_plan(trusting(others + ours))["primary"] == "cp1"


def test_a_reset_leaves_a_node_of_another_cluster_alone_in_any_group() -> None:
    made = request(procedure="reset", words={"reset": "kubernetes"}, proxies=("lb1", "lb2"), found={**living(), "lb2": worker("lb2", ca_hash=OTHERS)})
    assert "belong to different clusters" in problems(made)[0]


@pytest.mark.parametrize("run", [None, ("w3",)])
def test_a_reset_takes_a_clone_too(run: tuple[str, ...] | None) -> None:
    state = cloned()
    made = request(procedure="reset", words={"reset": "kubernetes"}, run=run, **state)
    if run:
        # The control planes stay, and the Lease is theirs.
        assert "remove_node" in problems(made)[0]
    else:
        assert make_plan(made)["closing"][0].endswith("w2, w3.")


@pytest.mark.parametrize("procedure", ["site", "repair", "reboot", "reconfigure"])
def test_the_advice_for_a_clone_is_its_removal(procedure: str) -> None:
    (problem,) = problems(request(procedure=procedure, **cloned()))
    assert problem.startswith("w3: is a copy of w2") and "`ansible-playbook quorum.kubeadm.remove_node -e remove=w3`" in problem


@pytest.mark.parametrize("procedure", ["site", "repair", "reboot"])
def test_an_excluded_clone_is_in_nobodys_way(procedure: str) -> None:
    found = {**living(), "cp4": control_plane("cp4", **files_of("cp2"))}
    made = request(procedure=procedure, control_planes=("cp4", *CONTROL_PLANES), found=found, cluster=CLUSTER, run=tuple(living()))
    assert make_plan(made)["primary"] == "cp1"


def test_verify_starts_and_expects_a_clone_under_its_own_name() -> None:
    assert make_plan(request(procedure="verify", **cloned()))["nodes"]["w3"]["name"] == "w3"


def test_two_clones_leave_together() -> None:
    found = {**cloned()["found"], "lb1": worker("lb1", **files_of("w2"))}
    state = {"workers": ("w1", "w2", "w3", "lb1"), "found": found, "cluster": WITHOUT_W3}
    assert "-e remove=w3,lb1`" in problems(asked("w3", **state))[0]
    assert removing("w3,lb1", **state)["todo"] == ["w3", "lb1"]


@pytest.mark.parametrize(
    ("removed", "found", "expected"),
    [
        ("w3", {"w3": worker("w2")}, "w2 and w3: have the same name w2; correct ansible_host"),
        ("w3", {"w3": worker("w2"), "w2": worker("w3")}, "w3: is the machine of w2, and the cluster has another node named w3"),
        ("cp3", {"cp3": node("cp4")}, "cp3: is at 198.18.64.14, and cp3 of the cluster runs at 198.18.64.13 on another machine"),
        ("cp3", {"cp3": control_plane("cp4", **files_of("cp3"))}, "cp3: is at 198.18.64.14, and cp3 of the cluster runs at 198.18.64.13 on another machine"),
    ],
    ids=["two names of a machine", "swapped", "a new machine", "a clone in the original's place"],
)
def test_a_slip_in_ansible_host_removes_nothing(removed: str, found: dict[str, Any], expected: str) -> None:
    assert any(problem.startswith(expected) for problem in problems(asked(removed, found={**living(), **found})))


def test_a_node_whose_address_has_changed_is_no_copy() -> None:
    made = removing("w3", found={**living(), "w3": worker("lb1", **files_of("w3"))})
    assert made["visits"]["w3"]["enters"] and "w3" not in made["notes"]


# The virtual IP.


def using_the_vip() -> dict[str, Any]:
    resolved = {"addresses": ["198.18.64.10"], "hosts_file": ["198.18.64.10"], "managed": True, "stale_copies": []}
    proxies = {"own_proxies": ["haproxy.service", "keepalived.service"]}
    return {host: {**one, "resolved": resolved, **(proxies if host in CONTROL_PLANES else {})} for host, one in living().items()}


@pytest.mark.parametrize(("procedure", "words"), [("site", {}), ("reconfigure", {}), ("remove_node", {"remove": "cp3"})])
@pytest.mark.parametrize("inputs", [{"cluster_endpoint_address": "198.18.64.9"}, {"cluster_endpoint_type": "node_local", "cluster_endpoint_address": ""}])
def test_a_virtual_ip_in_use_is_not_dropped(procedure: str, words: dict[str, str], inputs: dict[str, str]) -> None:
    (problem,) = problems(request(procedure=procedure, words=words, inputs=inputs, found=with_vip("cp1", using_the_vip()), cluster=CLUSTER))
    assert "but the nodes use the virtual IP 198.18.64.10" in problem and "quorum.kubeadm.change_endpoint" in problem


def test_a_virtual_ip_that_nobody_has_may_be_replaced() -> None:
    made = make_plan(request(inputs={"cluster_endpoint_address": "198.18.64.9"}, found=using_the_vip(), cluster=CLUSTER))
    assert made["nodes"]["w1"]["endpoint_address"] == "198.18.64.9"
    assert not make_plan(request(found=with_vip("cp1", using_the_vip()), cluster=CLUSTER))["unnamed"]
