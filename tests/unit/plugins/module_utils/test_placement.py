# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a pod's replacement can run, and the survey that tells it for all pods."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import ANTI_AFFINITY, PORTS, SELECTOR, VOLUME, Placement
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import read_survey

from builders.scheduled import HOSTNAME, REQUIRED, ZONE, apart, budget, claim, cpu, lists, local_volume, node, pod, terms

CPU = "Insufficient cpu"
SIDECAR = cpu("600m", restartPolicy="Always")


def listening(**port):
    return [{"ports": [{"hostPort": 80, **port}]}]


@pytest.mark.parametrize(
    ("spec", "reason"),
    [
        ({}, None),
        ({"nodeSelector": {HOSTNAME: "w1"}}, SELECTOR),
        ({"affinity": {"nodeAffinity": {REQUIRED: terms(HOSTNAME, "NotIn", "w2")}}}, SELECTOR),
        ({"affinity": {"nodeAffinity": {REQUIRED: terms(ZONE, "Exists")}}}, None),
        ({"volumes": claim("w1")}, VOLUME),
        ({"volumes": claim("unbound")}, None),
        ({"affinity": apart("other")}, ANTI_AFFINITY),
        ({"affinity": apart("other", namespaceSelector={})}, ANTI_AFFINITY),
        ({"affinity": apart("other", namespaces=["bank"])}, None),
        ({"affinity": apart("other", namespaceSelector={"matchLabels": {"team": "a"}})}, None),
        ({"affinity": apart("other", "rack")}, None),
        ({"affinity": apart("db", ZONE)}, None),
        ({"containers": listening()}, PORTS),
        ({"containers": listening(protocol="UDP")}, None),
        ({"containers": listening(hostIP="192.0.2.2")}, None),
        ({"containers": [cpu("1")]}, None),
        ({"containers": [cpu("500m"), cpu("501m")]}, CPU),
        ({"containers": [cpu("1")], "overhead": {"cpu": "1m"}}, CPU),
        ({"containers": [cpu("1")], "initContainers": [cpu("1"), cpu("1")]}, None),
        ({"containers": [cpu("600m")], "initContainers": [SIDECAR]}, CPU),
        ({"initContainers": [SIDECAR, cpu("600m")]}, CPU),
        ({"initContainers": [cpu("600m"), SIDECAR]}, None),
        (cpu("1500m"), CPU),
        ({"containers": [{"resources": {"requests": {"example.org/licence": "1"}}}]}, None),
        ({"containers": [cpu("2"), *listening()], "affinity": apart("other"), "priority": 1}, None),
    ],
)
def test_what_keeps_a_pod_from_the_other_node(spec, reason):
    own, other = pod("db-0", "w1", **spec), pod("other-0", "w2", containers=[cpu("1"), *listening(hostIP="192.0.2.1")])
    said = Placement([node("w1"), node("w2")], [local_volume("w1")], [own, other]).why_not(own)
    assert said == (f"0/2 nodes are available: 1 {reason}, 1 node(s) were unschedulable" if reason else "")


def test_each_node_counts_for_one_reason():
    taints = [{"key": "gpu", "effect": "NoSchedule"}]
    placement = Placement([node("w1"), node("w2"), node("w3", taints=taints), node("w4", taints=taints, unschedulable=True)])
    assert not placement.why_not(pod("db-0", "w1"))
    assert placement.why_not(pod("db-0", "w1"), ["w2"]) == "0/4 nodes are available: 1 node(s) had untolerated taint(s), 3 node(s) were unschedulable"


def test_the_survey_groups_ready_pods_and_counts_the_requests_of_all():
    pods = [pod(f"db-{on}", on, affinity=apart("db"), containers=[cpu("250m")]) for on in ("w1", "w2")]
    pods += [pod("agent-0", "w1", "DaemonSet agent", containers=[cpu("1")]), pod("broken-0", "w3", "StatefulSet broken", ready=False)]
    survey = read_survey(lists(nodes=[node("w1"), node("w2"), node("w3", "b")], pods=pods, poddisruptionbudgets=[budget("db", 2, 1)]))
    assert [(one["zone"], one["room"]["cpu"]) for one in survey["nodes"]] == [("a", 750), ("a", 1750), ("b", 2000)]
    (workload,) = survey["workloads"]
    assert (workload["name"], workload["ready"], workload["tolerance"], survey["budgets"]["shop/db"]["allowed"]) == ("StatefulSet shop/db", 2, 1, 1)
    assert workload["groups"] == [{"ready": {"w1": 1, "w2": 1}, "budgets": ["shop/db"], "requests": {"cpu": 250, "pods": 1000}, "alone": True, "places": 0b100}]


@pytest.mark.parametrize(
    ("spec", "places"),
    [
        ({"topologySpreadConstraints": [{"whenUnsatisfiable": "ScheduleAnyway"}]}, 0b11),
        ({"topologySpreadConstraints": [{"whenUnsatisfiable": "DoNotSchedule"}]}, 0),
        ({"affinity": {"podAffinity": {REQUIRED: [{"topologyKey": HOSTNAME}]}}}, 0),
    ],
)
def test_a_wave_counts_on_no_place_that_only_the_scheduler_can_judge(spec, places):
    (workload,) = read_survey(lists(nodes=[node("w1"), node("w2")], pods=[pod("db-0", "w1", **spec)]))["workloads"]
    assert workload["groups"][0]["places"] == places


def test_a_list_is_read_to_its_last_page():
    pages = {"/pods?limit=500": {"items": None, "metadata": {"continue": "a+b"}}, "/pods?limit=500&continue=a%2Bb": {"items": [{"n": 1}]}}
    assert list(Api(lambda _method, path, _body, _headers: Answer(200, json.dumps(pages[path]))).pages("/pods")) == [{"n": 1}]
