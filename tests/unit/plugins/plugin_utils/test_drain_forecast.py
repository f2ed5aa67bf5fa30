# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan foresees of topology spread constraints, and of operators that move a pod when its eviction is requested."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Request, objection
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import NO_DOMAIN, SPREAD, Placement
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.interruptions import Visits, find_interruptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import Reading
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import strict_budgets
from ansible_collections.quorum.kubeadm.plugins.modules.cluster_info import drain_facts

from builders.cluster_plan import WORKERS, plan
from builders.interruptions import NODES, found, planned_with, postgres
from builders.obstacles import DRAINING, asked
from builders.scheduled import HOSTNAME, REQUIRED, ZONE, budget, lists, metadata, node, pod, terms

HONOR = {"nodeTaintsPolicy": "Honor"}


def constraint(**fields):
    return {"maxSkew": 1, "topologyKey": HOSTNAME, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": {"app": "even"}}, **fields}


def even(counts=(2, 2, 2), spec=None, **fields):
    spec = {"topologySpreadConstraints": [constraint(**fields)], **(spec or {})}
    return [pod(f"even-{on}{number}", f"w{on}", **spec) for on, count in enumerate(counts, 1) for number in range(count)]


def rehearsed(pods, nodes=NODES, at_once=1):
    """How many replacements of w1's pods stay Pending, and whether a budget stops the drain."""
    placement = Placement(nodes, (), pods)
    pending, blocks = placement.rehearse([placement.needs(one) for one in pods if one["spec"]["nodeName"] == "w1"], at_once)
    return len(pending), blocks


@pytest.mark.parametrize(
    ("pods", "expected"),
    [
        (even(), (2, True)),
        (even((1, 1, 1)), (1, False)),
        (even((2, 1, 1)), (1, False)),
        (even((2, 0, 0)), (0, False)),
        (even(maxSkew=2), (1, False)),
        (even(maxSkew=3), (0, False)),
        (even((3, 3, 3), maxSkew=2), (2, True)),
        (even(whenUnsatisfiable="ScheduleAnyway"), (0, False)),
        (even(**HONOR), (0, False)),
        (even((5, 5, 5), **HONOR), (0, False)),
        (even(**HONOR, minDomains=2), (0, False)),
        (even(**HONOR, minDomains=3), (2, True)),
        (even(topologyKey=ZONE), (0, False)),
        (even(topologyKey=ZONE, minDomains=2), (2, True)),
        (even(labelSelector={}), (0, False)),
        (even(labelSelector={"matchLabels": {"app": "other"}}), (0, False)),
        (even(labelSelector={}, matchLabelKeys=["app"]), (2, True)),
        (even(spec={"tolerations": [{"operator": "Exists"}]}), (0, False)),
    ],
)
def test_which_replacements_stay_pending(pods, expected):
    assert rehearsed(pods) == expected


def test_only_pods_of_the_same_revision_and_namespace_count():
    for change, keys, expected in (
        ({"labels": {"app": "even", "hash": "old"}}, ["hash"], 0),
        ({"labels": {"app": "even"}}, [], 2),
        ({"namespace": "b"}, [], 0),
    ):
        pods = even(matchLabelKeys=keys)
        for one in pods:
            one["metadata"].update({"labels": {"app": "even", "hash": "new"}} if one["spec"]["nodeName"] == "w1" else change)
        assert rehearsed(pods)[0] == expected


@pytest.mark.parametrize(
    ("spec", "policy", "expected"),
    [
        ({}, {}, (0, False)),
        ({"unschedulable": True}, {}, (0, False)),
        ({"taints": [{"key": "gpu", "effect": "NoSchedule"}]}, {}, (0, False)),
        ({}, {"nodeAffinityPolicy": "Ignore"}, (2, True)),
        ({"unschedulable": True}, {"nodeAffinityPolicy": "Ignore"}, (0, False)),
        ({"taints": [{"key": "gpu", "effect": "NoSchedule"}]}, {"nodeAffinityPolicy": "Ignore"}, (0, False)),
    ],
)
def test_an_empty_node_that_the_pods_may_not_use_counts_by_the_policies(spec, policy, expected):
    pods = even(spec={"affinity": {"nodeAffinity": {REQUIRED: terms(HOSTNAME, "NotIn", "w4")}}}, **HONOR, **policy)
    assert rehearsed(pods, [*NODES, node("w4", **spec)]) == expected


def test_a_zone_needs_a_second_node():
    pods, zones = even(topologyKey=ZONE), [node("w1", "a"), node("w2", "b"), node("w3", "c")]
    assert (rehearsed(pods, zones), rehearsed(pods, [*zones, node("w4", "a")])) == ((2, True), (0, False))
    both = even(spec={"topologySpreadConstraints": [constraint(topologyKey=ZONE), constraint(**HONOR, minDomains=4)]})
    assert rehearsed(both, [*zones, node("w4", "a")]) == (1, False)
    assert f"2 {NO_DOMAIN}" in Placement(zones).why_not(even(topologyKey="rack")[0])


@pytest.mark.parametrize("procedure", DRAINING)
def test_a_budget_that_would_stop_the_drain_is_refused(procedure):
    with pytest.raises(Refused, match=r"(?s)w1: cannot be drained: .* 2 node\(s\) didn't match pod topology spread .*nodeTaintsPolicy: Honor.* allow 2 unav"):
        planned_with(procedure, even(), [budget("even", 6, 5)])
    # What the advice names.
    for pods, required in ((even(**HONOR), 5), (even(whenUnsatisfiable="ScheduleAnyway"), 5), (even(), 4)):
        assert "shop/even" not in str(planned_with(procedure, pods, [budget("even", 6, required)])["warnings"])
    assert "keep the replacements Pending" in str(planned_with(procedure, even(), [budget("even", 6, 5, "Store even")])["warnings"])


def test_pods_that_stay_pending_are_listed():
    (listed,) = found(even(), WORKERS)
    assert (listed["cause"], listed["pods"], listed["down"]) == ("no_place", 6, False)
    assert listed["reason"] == f"0/3 nodes are available: 1 node(s) were unschedulable, 2 {SPREAD}"
    # A node that is removed no longer counts.
    assert found(even(), remove=True) == found(even(**HONOR)) == []
    assert found(even(minDomains=3), remove=True)[0]["pods"] == 2


def read(pods, budgets, nodes=NODES, drained=(), **others):
    def pages(path, selector="", _size=0):
        on = selector.partition(",")[0].partition("spec.nodeName=")[2]
        return lists(nodes=nodes, pods=[one for one in pods if on in ("", one["spec"]["nodeName"])], poddisruptionbudgets=budgets, **others)(path)

    return drain_facts(SimpleNamespace(pages=pages), True, drained)


def test_the_drain_of_one_node_among_many_counts_the_pods_of_all():
    facts = read(even([2] * 10), [budget("even", 20, 19)], [node(f"w{number}") for number in range(1, 11)], ["w1"])
    assert [(one["ready"], one["skewed"]) for one in facts["protected"] if one["node"] == "w1"] == [(2, True)]


def upgrades(pods, budgets, **others):
    arguments = asked("upgrade")
    arguments["cluster"].update(drain_facts=read(pods, budgets, **others), strict_budgets=strict_budgets(budgets))
    try:
        return "PodDisruptionBudget" not in str(plan(**arguments)["warnings"])
    except Refused as error:
        assert "PodDisruptionBudget" in str(error)
        return False


VM = "VirtualMachineInstance vm"


def machine(migratable="True", strategy="LiveMigrate"):
    status = {"conditions": [{"type": "LiveMigratable", "status": migratable}]}
    return {"metadata": {**metadata("vm"), "uid": VM}, "spec": {"evictionStrategy": strategy}, "status": status}


@pytest.mark.parametrize(
    ("machines", "spec", "owner", "expected"),
    [
        ([machine()], {}, VM, True),
        ([], {}, VM, True),
        ([machine("False", "External")], {}, VM, True),
        ([machine("False")], {}, VM, False),
        ([machine()], {"nodeSelector": {HOSTNAME: "w1"}}, VM, False),
        ([machine()], {}, "", False),
    ],
)
def test_a_machine_that_can_migrate_needs_no_switch(machines, spec, owner, expected):
    assert upgrades([pod("vm-0", "w1", VM, **spec)], [budget("vm", 1, 1, owner)], virtualmachineinstances=machines) == expected


@pytest.mark.parametrize(("one", "causes"), [(machine(), []), (machine("False"), ["single"]), (machine(strategy="None"), ["single"])])
def test_a_machine_that_migrates_is_not_interrupted(one, causes):
    reading = Reading(lists(nodes=NODES, pods=[pod("vm-0", "w1", VM)], virtualmachineinstances=[one]))
    assert [listed["cause"] for listed in find_interruptions(reading, Visits(frozenset(WORKERS)))] == causes


def test_an_operator_with_a_webhook_for_evictions_needs_no_switch():
    def hooked(name="strimzi-drain-cleaner.strimzi.io", resource="pods/eviction"):
        return {"validatingwebhookconfigurations": [{"webhooks": [{"name": name, "rules": [{"resources": [resource]}]}]}]}

    brokers, strict = [pod(f"kafka-{on}", on, "StrimziPodSet kafka") for on in WORKERS], budget("kafka", 3, 3, "Kafka kafka")
    assert upgrades(brokers, [strict], **hooked())
    assert not upgrades(brokers, [strict])
    assert not upgrades(brokers, [strict], **hooked(resource="*/*"))
    assert not upgrades(brokers, [{**strict, "status": {**strict["status"], "currentHealthy": 2}}], **hooked())
    assert not upgrades(*postgres(1), **hooked())


@pytest.mark.parametrize(("said", "certain"), [("The pod will be rolled by the Strimzi Cluster Operator", False), ("never", True)])
def test_a_denial_that_announces_a_restart_refuses_no_run(said, certain):
    answer = Answer(500, json.dumps({"message": f'admission webhook "strimzi-drain-cleaner.strimzi.io" denied the request: {said}'}))
    assert objection(Request("CREATE", "v1", "pods/eviction", {}), answer).certain == certain
