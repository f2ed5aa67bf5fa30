# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The view from a pod, from the scene to the report, by a round in which the lab's w2 was powered off."""

from __future__ import annotations

import copy
import json
from pathlib import Path

import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import record_action, report_action, scene_action
from ansible_collections.quorum.kubeadm.plugins.filter._drill_rounds import drill_rounds
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods import workloads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import pod_view
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import analyse

from builders.actions import run_action

SEEN = json.loads((Path(__file__).parents[2] / "fixtures/drill/worker_powered_off.json").read_text())
# The capture leaves the reads of the endpoint out.
READ = ["r", SEEN["probe"][0][1], SEEN["probe"][0][1], None]
NODES = {name: {"name": name, "control_plane": name.startswith("cp")} for name in ("cp1", "cp2", "cp3", "w1", "w2")}
PROXY = {"holds_vip": True, "worth": None, "haproxy": {"active": True, "backends": [{"up": True}] * 3}, "keepalived": {"active": True}}
QUIET = {"not_ready": [], "evicted": [], "excused": []}
OFF = "worker_powered_off"


def scene(fault, **more):
    given = {"fault": fault, "looked": [{"item": "cp2", "proxy": PROXY}], "nodes": NODES, "proxies": ["cp2"], "etcd_leader": "cp1"}
    return run_action(scene_action, {**given, **more})["scene"]


def lines(records):
    return "".join(json.dumps(one) + "\n" for one in records)


def results(alarms=QUIET, without=""):  # pylint: disable=dangerous-default-value
    return [{"client": {}}, {"records": lines(one for one in SEEN["pod"] if one[0] != without)}, {"false_alarms": alarms}]


def report(directory, fault, pods, mode="auto", events=SEEN["events"], **more):
    (directory / "rounds").mkdir()
    given = {"fault": fault, "scene": scene(fault, pod_view=mode, node_loss_budget=10), "events": events, "pods": pods}
    run_action(record_action, {**given, "path": str(directory / "rounds/1.json"), "measured": [{"item": "w1", "records": lines([READ, *SEEN["probe"]])}]})
    return run_action(report_action, {"directory": str(directory), "node_loss_budget": 10, **more})


@pytest.mark.parametrize(("records", "problem"), [(SEEN["probe"], "no request was answered"), ([READ, ["k", []], ["z", 0]], "no write was acknowledged")])
def test_a_round_without_requests_has_no_tick(records, problem):
    assert analyse(records, SEEN["events"])["problems"] == [problem]


def test_a_limit_is_not_held_by_what_was_not_measured():
    kept = {"required": True, "outages": {}, "slowest_api": 0.0, "false_alarms": QUIET, "lost_dns": False, "problems": []}
    assert pod_view.of_fault(FAULTS["worker_powered_off"], [kept], 10, {})["problems"] == ["from a pod, the Service was not measured"]


def test_a_lost_worker_is_reported(tmp_path):
    result = report(tmp_path, OFF, results(), pod_limits={"dns": 0, "single": 30})
    worst = {name: one["worst"] for name, one in result["faults"][0]["pods"]["streams"].items()}
    assert not result["failed"]
    assert worst == pytest.approx({"api": 0, "dns": 0, "service": 7.8, "single": 25.2, "deployment": 3.6, "watch": 0.15}, abs=0.15)
    assert "25.2 / 25.2" in (tmp_path / "drill.html").read_text()


@pytest.mark.parametrize(
    ("without", "more", "message"),
    [
        ("", {"node_loss_budget": 7}, "the Service took 7.8"),
        ("", {"pod_limits": {"single": 20}}, "the single replica took 25.2"),
        ("settled", {"events": [["begin", 0], ["end", 5]]}, "the Service took at least"),
        ("v", {"pod_limits": {"watch": 60}}, "the watch took at least"),
        ("z", {}, "incomplete"),
    ],
)
def test_what_is_late_or_unfinished_fails(tmp_path, without, more, message):
    result = report(tmp_path, OFF, results(without=without), **more)
    assert result["failed"]
    assert message in result["msg"]


@pytest.mark.parametrize("mode", ["auto", "required"])
@pytest.mark.parametrize("pods", [results({**QUIET, "not_ready": ["w2"]}), [{"msg": "w2 has a taint"}, {"records": ""}]])
def test_only_a_view_that_was_asked_for_fails_an_earlier_fault(tmp_path, mode, pods):
    result = report(tmp_path, "haproxy_killed", pods, mode)
    assert result["failed"] == (mode == "required")
    assert "w2" in result["faults"][0]["pods"]["problems"][0]


def test_there_are_no_pods_without_a_budget_or_a_new_fault():
    assert scene("haproxy_killed")["pods"] == scene("haproxy_killed", node_loss_budget=10, pod_view="never")["pods"] == {}
    assert scene("haproxy_killed", node_loss_budget=10, probes=["bastion"])["problems"] == []
    assert "drill_probes" in scene(OFF, probes=["bastion"])["problems"][0]


def test_a_worker_can_be_lost_without_pods_but_a_leader_needs_their_tasks():
    assert scene(OFF, pod_view="never")["pods"] == scene("haproxy_killed", node_loss_budget=10, pod_view="lost")["pods"] == {}
    assert scene(OFF, pod_view="lost")["pods"]["lasts"]
    assert scene("leader_powered_off", pod_view="never")["pods"]["followers"]


def test_targets():
    assert [(one["target"], one["pods"]["host"]) for one in (scene(OFF), scene(OFF, worker="w1"))] == [("w2", "w1"), ("w1", "w2")]
    assert scene("leader_powered_off")["pods"]["followers"] == ["cp1", "cp3"]


@pytest.mark.parametrize(("fault", "hosts", "message"), [(OFF, ["cp1"], "no worker"), (OFF, NODES, "not a worker"), ("leader_powered_off", ["cp1"], "three")])
def test_a_fault_without_a_target_is_refused_before_the_first_round(fault, hosts, message):
    with pytest.raises(AnsibleFilterError, match=message):
        drill_rounds(["haproxy_killed", fault], nodes={host: NODES[host] for host in hosts}, worker="cp1")


def test_a_round_begins_only_with_every_pod_in_its_place():
    right, wrong = (workloads.parts_of("w1", other, ["single"]) for other in ("w2", "w3"))
    assert workloads.problems_of(SEEN["pods"], right) == workloads.misplaced(SEEN["pods"], right) == []
    assert (len(workloads.problems_of(SEEN["pods"], wrong)), len(workloads.misplaced(SEEN["pods"], wrong))) == (2, 1)


class Cluster:
    def __init__(self):
        self.nodes = {one["metadata"]["name"]: one for one in copy.deepcopy(SEEN["nodes"])}
        self.pods = []

    def within(self):
        return self

    def objects(self, _verb, _kind, *names):
        return [self.nodes[name] for name in names]

    def pages(self, path, _selector=""):
        return {"nodes": self.nodes.values(), "pods": self.pods, "events": SEEN["evictions"]}[path.rpartition("/")[2]]


def test_a_node_that_is_ready_again_was_a_false_alarm_unless_the_fault_explains_it():
    cluster = Cluster()
    del cluster.nodes["cp2"]["spec"]["taints"]
    before = {**workloads.baseline(cluster, ["w2"], ["cp1", "cp2"]), "time": "2000"}
    assert workloads.false_alarms(cluster, before) == QUIET
    for name in ("cp1", "cp2", "w1", "w2"):
        cluster.nodes[name]["status"]["conditions"][0]["lastTransitionTime"] = "later"
    assert workloads.false_alarms(cluster, before) == {"not_ready": ["cp2", "w1"], "evicted": ["default/held-0"], "excused": ["cp1"]}
    for explained in ({"time": "3000"}, {"lost_pods": ["default/held-0"]}):
        assert workloads.false_alarms(cluster, {**before, **explained})["evicted"] == []


def test_a_round_waits_for_the_dns_pod_of_a_node_that_has_returned(monkeypatch):
    cluster, ready = Cluster(), copy.deepcopy(workloads.pods_of(SEEN["pods"], "far")[0])
    ready["metadata"] |= {"namespace": "kube-system", "labels": {"k8s-app": "kube-dns"}}
    cluster.pods = [{**ready, "status": {"phase": "Running"}}]
    monkeypatch.setattr("time.sleep", lambda _seconds: cluster.pods[0].update(ready))
    assert workloads.baseline(cluster, ["w2"], [])["lost_dns"]


def test_an_unknown_timing_is_refused_before_the_first_round():
    assert drill_rounds(["haproxy_killed"], timings={"advertisement": 100}) == [(1, "haproxy_killed")]
    with pytest.raises(AnsibleFilterError, match="advert;"):
        drill_rounds(["haproxy_killed"], timings={"advert": 100})
