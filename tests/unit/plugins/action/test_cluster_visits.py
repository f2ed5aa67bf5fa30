# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes that a procedure visits, as they are printed."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import visits_action

from builders.actions import run_action

PLAN: dict[str, Any] = {
    "order": {"control_planes": ["cp3", "cp1", "cp2"], "workers": ["w1", "w2", "w3"]},
    "inputs": {"workers_at_once": "67%"},
    "notes": {"cp2": "holds the virtual IP"},
    "drains": True,
    "visits": {host: {"name": f"{host}.test", "address": "", "enters": host != "w2"} for host in ("cp1", "cp2", "cp3", "w1", "w2", "w3")},
}


def test_the_visits_are_printed_and_returned(printed: list[str]) -> None:
    result = run_action(visits_action, {"plan": PLAN, "procedure": "reboot", "todo": ["w1", "w3", "cp2"]})
    assert result["visits"] == {"control_planes": ["cp2"], "workers": ["w1", "w3"], "nodes": ["cp2", "w1", "w3"], "at_once": 2}
    assert printed == result["lines"] == [
        "Plan: reboot visits 3 nodes, in this order.",
        "  cp2     control plane, drained; holds the virtual IP",
        "  w1, w3  workers, in waves of at most 2, drained",
    ]


@pytest.mark.parametrize(("limit", "groups"), [(1, [["w1"], ["w2"], ["w3"], ["w4"], ["w5"]]), (2, [["w2", "w5"], ["w1", "w4"], ["w3"]])])
def test_workers_are_grouped_by_zone_after_those_out_of_service(limit, groups):
    zones = {"w1": "b", "w3": "a", "w4": "b", "w5": "a"}
    marks = {"w5": {"quorum.kubeadm/maintenance": "run"}}
    nodes = [{"name": f"{host}.test", "labels": {"topology.kubernetes.io/zone": zone}, "annotations": marks.get(host, {})} for host, zone in zones.items()]
    visits = {host: {"name": f"{host}.test", "address": "192.0.2.1" * (host > "w3"), "enters": host != "w2"} for host in sorted([*zones, "w2"])}
    plan = {**PLAN, "order": {"control_planes": [], "workers": list(visits)}, "inputs": {"workers_at_once": limit}, "visits": visits}
    result = run_action(visits_action, {"plan": plan, "procedure": "reboot", "todo": list(visits)}, task_vars={"living": {"cluster": {"nodes": nodes}}})
    assert (result["waves"]["groups"], result["waves"]["apart"]) == (groups, ["w4"])
    assert result["visits"]["nodes"] == [host for group in groups for host in group]


@pytest.mark.parametrize(("drains", "todo", "pending"), [(True, "w1 w2 cp2", ["cp2.test", "w1.test"]), (True, "w1", []), (False, "w1 w3", [])])
def test_pods_avoid_the_nodes_that_are_drained_later(drains, todo, pending):
    assert run_action(visits_action, {"plan": {**PLAN, "drains": drains}, "procedure": "reboot", "todo": todo.split()})["waves"]["pending"] == pending


def test_the_outage_of_the_only_api_server_is_announced():
    single = {**PLAN, "order": {**PLAN["order"], "control_planes": ["cp2"]}}

    def announced(procedure, todo):
        return run_action(visits_action, {"plan": single, "procedure": procedure, "todo": todo})["lines"][-1].startswith("Downtime: cp2 is the only")

    assert announced("upgrade", ["cp2", "w1"]) and announced("renew_certificates", ["cp2"])
    assert not announced("upgrade", ["w1"]) and not announced("change_endpoint", ["cp2"])


def test_no_worker_waits_out_of_service_for_a_free_fork() -> None:
    arguments = {"plan": {**PLAN, "inputs": {"workers_at_once": "100%"}}, "procedure": "reboot", "todo": ["w1", "w2", "w3"]}
    assert run_action(visits_action, arguments, task_vars={"ansible_forks": 2})["visits"]["at_once"] == 2


def test_who_is_not_in_service_is_not_drained(printed: list[str]) -> None:
    run_action(visits_action, {"plan": PLAN, "procedure": "remove_node", "todo": ["w2"]})
    assert printed[1:] == ["  w2  worker, not drained"]


def test_where_nothing_is_to_be_done_that_is_one_line(printed: list[str]) -> None:
    assert run_action(visits_action, {"plan": PLAN, "procedure": "reboot", "todo": []})["visits"]["nodes"] == []
    assert printed == ["Plan: no node of this run needs reboot."]


@pytest.mark.parametrize(("procedure", "host", "announced"), [("reboot", "cp1", True), ("reboot", "cp2", False), ("change_endpoint", "cp1", False)])
def test_the_outage_of_the_host_that_is_the_endpoint_is_announced(procedure, host, announced):
    arguments = {"plan": {**PLAN, "notes": {"cp1": "etcd leader, is the endpoint"}}, "procedure": procedure, "todo": [host]}
    assert run_action(visits_action, arguments)["lines"][-1].startswith("Downtime: cp1 is the endpoint") is announced


@pytest.mark.parametrize(("todo", "count"), [([], 0), (["w1"], 2)])
def test_a_playbook_with_work_outside_the_visits_is_not_said_to_have_none(printed, todo, count):
    run_action(visits_action, {"plan": PLAN, "procedure": "rotate_ca", "todo": todo, "has_other_work": True})
    assert len(printed) == count
