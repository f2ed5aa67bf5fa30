# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop a run halfway is refused by its plan, with a way on; and nothing else is."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import read_drain_facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import Run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import CONTROL_PLANES, SIX, at, node, plan, request
from builders.machines import objects
from builders.obstacles import DRAINING, asked, with_pods


@pytest.mark.parametrize("procedure", DRAINING)
def test_a_pod_without_a_controller_needs_consent(procedure: str) -> None:
    with pytest.raises(Refused, match="w1: has pods without a controller, .*: shop/bare; .* -e evict_unmanaged_pods=yes"):
        plan(**with_pods(asked(procedure), "bare"))
    assert plan(**with_pods(asked(procedure, evict_unmanaged_pods="yes"), "bare"))["drains"]


def test_a_pod_without_a_controller_is_no_obstacle_where_it_stays() -> None:
    assert plan(**with_pods(asked("reboot"), "bare"), run=("w2",))["todo"] == ["w2"]
    assert not plan(**with_pods(asked("reboot", skip_drain="yes"), "bare"))["drains"]
    assert not plan(**with_pods({**asked("upgrade"), **at("1.37.1")}, "bare"))["drains"]
    with pytest.raises(Refused, match="shop/bare"):
        plan(**with_pods(asked("remove_node", skip_drain="yes"), "bare"))


@pytest.mark.parametrize("procedure", DRAINING)
def test_a_drain_with_nowhere_to_go(procedure: str) -> None:
    with pytest.raises(Refused, match="w1: cannot be drained: PodDisruptionBudget shop/web lets 1 of its 2 pods there be evicted, .* -e skip_drain=yes"):
        plan(**with_pods(asked(procedure), "web", schedulable=("w1",)))
    assert not plan(**with_pods(asked(procedure, skip_drain="yes"), "web", schedulable=("w1",)))["drains"]
    assert plan(**with_pods(asked(procedure), "web", schedulable=("w1", "w2")))["drains"]
    assert plan(**with_pods(asked(procedure), "web", schedulable=("w1",), required=0))["drains"]


def with_osds(arguments, operated=True, required=1):
    """Two pods on w1 under one budget, as Rook pins and protects the OSDs of local disks."""
    pinned = {"nodeName": "w1", "nodeSelector": {"kubernetes.io/hostname": "w1"}}
    pods = [{**pod, "spec": {**pod["spec"], **pinned}} for pod in objects("drain/pods.json") if pod["metadata"]["name"].startswith("web")]
    budgets = objects("drain/budgets.json")
    budgets[0]["status"].update(desiredHealthy=required, disruptionsAllowed=2 - required)
    budgets[0]["metadata"]["ownerReferences"] = [{"kind": "CephCluster", "name": "ceph", "controller": True}] if operated else []
    arguments["cluster"]["drain_facts"] = read_drain_facts(objects("drain/nodes.json"), pods, budgets, obstacles_only=True)
    return arguments


@pytest.mark.parametrize("procedure", ["reboot", "upgrade"])
def test_two_osds_on_a_node_are_left_to_their_operator(procedure):
    assert "PodDisruptionBudget" not in str(plan(**with_osds(asked(procedure)))["warnings"])
    assert "Unless an operator changes the budget" in str(plan(**with_osds(asked(procedure), operated=False))["warnings"])


@pytest.mark.parametrize(("procedure", "options"), [("remove_node", {}), ("reboot", {"operated": False, "required": 2})])
def test_the_advice_for_pinned_pods_does_not_bypass_their_budget(procedure, options):
    with pytest.raises(Refused, match="w1: cannot be drained: .* by the application's own means") as refused:
        plan(**with_osds(asked(procedure), **options))
    assert "skip_drain" not in str(refused.value)


def test_pods_that_their_budget_lets_go_are_not_sent_to_the_controller():
    assert with_osds(asked("reboot"), required=0)["cluster"]["drain_facts"]["protected"] == []


def test_a_worker_that_is_down_or_leaves_takes_no_pods() -> None:
    arguments = with_pods(asked("reboot"), "web", schedulable=("w1", "w2"))
    arguments["cluster"]["nodes"][4]["ready"] = False
    with pytest.raises(Refused, match="w1: cannot be drained"):
        plan(**arguments, run=("w1",))
    with pytest.raises(Refused, match="w1: cannot be drained"):
        plan(**with_pods(asked("remove_node", remove="w1,w2"), "web", schedulable=("w1", "w2")))


def test_tolerations_and_selectors_decide_where_a_pod_can_go() -> None:
    nodes, budgets = objects("drain/nodes.json"), objects("drain/budgets.json")
    pod = next(pod for pod in objects("drain/pods.json") if pod["metadata"]["name"].startswith("web") and pod["spec"]["nodeName"] == "w3")

    def destinations(**spec: Any) -> list[str]:
        return read_drain_facts(nodes, [{**pod, "spec": {**pod["spec"], **spec}}], budgets)["protected"][0]["destinations"]

    on_control_planes = [{"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}]
    assert destinations() == []
    assert destinations(tolerations=on_control_planes) == ["cp1"]
    assert destinations(tolerations=on_control_planes, nodeSelector={"disk": "ssd"}) == []
    assert destinations(tolerations=[{"operator": "Exists"}]) == ["cp1", "w3"]
    # The cordon of w3 is that of an interrupted run.
    assert destinations(nodeName="w4") == ["w3"]


def test_a_large_cluster_lists_only_some_destinations() -> None:
    worker = objects("drain/nodes.json")[1]
    nodes = [{**worker, "metadata": {"name": f"other{number}"}, "spec": {}} for number in range(100)]
    pods = [{**pod, "spec": {**pod["spec"], "nodeName": "w1"}} for pod in objects("drain/pods.json") if pod["metadata"]["name"].startswith("web")]
    arguments = asked("reboot")
    facts = arguments["cluster"]["drain_facts"] = read_drain_facts(nodes, pods, objects("drain/budgets.json"))
    assert len(facts["protected"][0]["destinations"]) == 20
    # None of those is Ready, but others may be.
    assert facts["protected"][0]["ready"] > facts["protected"][0]["spare"]
    assert plan(**arguments)["drains"]


def test_a_strict_budget_counts_only_on_nodes_that_are_drained() -> None:
    def strict(procedure: str, **words: str) -> dict[str, Any]:
        arguments = with_pods(asked(procedure, **words), "web", required=2, on="w2")
        arguments["cluster"]["strict_budgets"] = [{"namespace": "shop", "name": "web", "pods": 2, "healthy": 2, "required": 2}]
        return arguments

    with pytest.raises(Refused, match="PodDisruptionBudget shop/web: lets none"):
        plan(**strict("upgrade"))
    assert plan(**strict("upgrade"), run=(*CONTROL_PLANES, "w1"))["drains"]
    assert not plan(**strict("upgrade", skip_drain="yes"))["drains"]
    assert any("shop/web allows no eviction now" in line for line in plan(**strict("reboot"))["warnings"])


@pytest.mark.parametrize(
    ("boot", "of_node", "of_run", "refused"),
    [
        ("ours", "4026531836", "4026531836", True),
        ("ours", "4026531836", "4026532500", True),  # Ansible in a container on the node
        ("ours", "4026532500", "4026532500", True),  # Ansible in the container that is the node
        ("ours", "4026532500", "4026531836", False),  # the node is a container on the controller
        ("another", "4026531836", "4026531836", False),
    ],
)
def test_the_controller_is_not_rebooted(boot: str, of_node: str, of_run: str, refused: bool) -> None:
    arguments = asked("reboot")
    arguments["found"]["cp1"]["condition"].update(boot_id=boot, pid_namespace=of_node)
    own = Run("controller", "ours", of_run, "4711", "812345")
    assert make_plan(replace(request(**arguments, run=SIX[1:]), own_run=own))["todo"] == list(SIX[1:])
    if refused:
        with pytest.raises(Refused, match="cp1: is the machine that Ansible runs on, .* --limit 'all:!cp1'"):
            make_plan(replace(request(**arguments), own_run=own))
    else:
        assert make_plan(replace(request(**arguments), own_run=own))["todo"] == list(SIX)


def with_external_etcd(arguments: dict[str, Any]) -> dict[str, Any]:
    arguments["cluster"]["documents"]["cluster"] += "etcd:\n  external:\n    endpoints:\n    - https://192.0.2.31:2379\n"
    arguments["cluster"]["etcd_members"] = []
    return arguments


@pytest.mark.parametrize("procedure", ["site", "upgrade", "reconfigure", "remove_node", "etcd_defragment", "snapshot"])
def test_an_external_etcd_is_refused_where_it_is_needed(procedure: str) -> None:
    with pytest.raises(Refused, match=r"- etcd: is external \(etcd.external in kubeadm-config\)"):
        plan(**with_external_etcd(asked(procedure, remove="cp3")))


def test_an_external_etcd_is_no_obstacle_elsewhere() -> None:
    assert plan(**with_external_etcd(asked("reboot")))["todo"] == list(SIX)
    assert plan(**with_external_etcd(asked("remove_node")))["todo"] == ["w1"]
    joining = with_external_etcd(asked("site"))
    joining["found"]["w3"] = node("w3")
    assert plan(**joining, run=("w3",))["joining"] == ["w3"]


def with_cri_o(arguments: dict[str, Any]) -> dict[str, Any]:
    for one in arguments["cluster"]["nodes"]:
        one["runtime"] = "cri-o://1.37.0" if one["name"] == "w1" else "containerd://2.3.7"
    return arguments


@pytest.mark.parametrize("procedure", ["site", "upgrade", "reconfigure", "remove_node", "reset"])
def test_another_runtime_is_refused_where_containerd_is_needed(procedure: str) -> None:
    with pytest.raises(Refused, match="- w1: the container runtime is cri-o, and the inventory says containerd"):
        plan(**with_cri_o(asked(procedure, reset="kubernetes")))


def test_another_runtime_is_no_obstacle_elsewhere() -> None:
    assert plan(**with_cri_o(asked("reboot")))["todo"] == list(SIX)
    assert plan(**with_cri_o(asked("remove_node", remove="w2")))["todo"] == ["w2"]


def ailing(procedure: str, ahead: float = 0, free_mb: int = 30000, **condition: Any) -> dict[str, Any]:
    arguments = asked(procedure)
    found = arguments["found"]["cp2"]
    found["clock_ahead"] = [ahead - 0.9, ahead + 0.1]
    found["condition"].update(condition, space=[{**place, "free_mb": free_mb} for place in found["condition"]["space"]])
    return arguments


@pytest.mark.parametrize(
    ("fault", "text", "refusing"),
    [
        ({"ahead": 90}, "cp2: its clock is 89 s ahead", ["upgrade"]),
        ({"ahead": 900}, "cp2: its clock is 899 s ahead", ["upgrade", "renew_certificates"]),
        ({"free_mb": 5000}, "have 5000 MB left; .*the kubelet evicts pods with less than 6000 MB free", ["upgrade"]),
        ({"few_inodes": ["/var/lib/kubelet"]}, "cp2: /var/lib/kubelet has less than 5% free inodes", ["upgrade"]),
        ({"read_only": ["/etc", "/opt"]}, "cp2: /etc cannot be written", ["upgrade", "renew_certificates", "reconfigure"]),
    ],
)
@pytest.mark.parametrize("procedure", ["upgrade", "renew_certificates", "reconfigure", "reboot"])
def test_members_are_checked_where_it_matters(procedure: str, fault: dict[str, Any], text: str, refusing: list[str]) -> None:
    if procedure in refusing:
        with pytest.raises(Refused, match=text):
            plan(**ailing(procedure, **fault))
    else:
        warned = any(line.startswith("cp2: ") for line in plan(**ailing(procedure, **fault))["warnings"])
        assert warned is ("read_only" not in fault)


def test_vrrp_is_tested_between_proxies_of_which_one_is_new() -> None:
    assert plan()["vrrp_tests"]["cp2"] == {"address": "198.18.64.12", "peers": {"cp1": "198.18.64.11", "cp3": "198.18.64.13"}}
    arguments = asked("site")
    for host in ("cp1", "cp2"):
        arguments["found"][host]["own_proxies"] = ["haproxy.service", "keepalived.service"]
    assert {host: list(test["peers"]) for host, test in plan(**arguments)["vrrp_tests"].items()} == {"cp1": ["cp3"], "cp2": ["cp3"], "cp3": ["cp1", "cp2"]}
    arguments["found"]["cp3"]["own_proxies"] = ["haproxy.service", "keepalived.service"]
    assert not plan(**arguments)["vrrp_tests"] and not plan(**arguments)["repository_tests"]


def test_repositories_are_tested_from_the_hosts_that_install_from_them() -> None:
    new = plan()["repository_tests"]
    assert [one["package"] for one in new["w1"]["repositories"]] == ["kubeadm", "containerd.io"]
    assert (new["w1"]["packages"], new["cp1"]["packages"]) == ([], ["haproxy", "keepalived"])
    upgraded = plan(**{**asked("upgrade"), **at("1.37.2", w2="1.36.5")})["repository_tests"]
    wanted = {"url": "https://pkgs.k8s.io/core:/stable:/v1.37/deb", "package": "kubeadm", "version": "1.37.2", "input": "cluster_repository_url"}
    assert list(upgraded) == ["w2"] and (upgraded["w2"]["repositories"], upgraded["w2"]["packages"]) == ([wanted], [])
    skipped = plan(inputs={"cluster_port_test": "skip"})
    assert not skipped["repository_tests"] and not skipped["vrrp_tests"] and not plan(**asked("reboot"))["repository_tests"]
