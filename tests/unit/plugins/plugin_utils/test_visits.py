# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes are visited, in which order, and how their visits have ended."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.filter._hostvars import failed_visits, standing, visited_at_once, why_failed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import Order, at_once, failures, lines, visits, walking_order

CONTROL_PLANES, WORKERS = ["cp1", "cp2", "cp3"], ["w1", "w2", "w3", "w4", "w5"]
ORDER = Order(control_planes=CONTROL_PLANES, workers=WORKERS)


@pytest.mark.parametrize(
    ("leader", "router", "walk"),
    [
        (None, None, ["cp1", "cp2", "cp3"]),
        ("cp1", None, ["cp2", "cp3", "cp1"]),
        ("cp1", "cp2", ["cp3", "cp1", "cp2"]),
        ("cp3", "cp1", ["cp2", "cp3", "cp1"]),
        ("cp1", "cp1", ["cp2", "cp3", "cp1"]),
        # The address is on a proxy that is no control plane.
        ("cp2", "lb1", ["cp1", "cp3", "cp2"]),
    ],
)
def test_the_leader_is_second_to_last_and_the_active_router_last(leader: str | None, router: str | None, walk: list[str]) -> None:
    assert walking_order(CONTROL_PLANES, WORKERS, leader, router) == {"control_planes": walk, "workers": WORKERS}


@pytest.mark.parametrize(
    ("limit", "workers", "together"),
    [(1, 5, 1), (3, 5, 3), ("2", 5, 2), ("20%", 5, 1), ("20%", 10, 2), ("39%", 5, 1), ("1%", 5, 1), ("100%", 5, 5), ("50%", 0, 1)],
)
def test_how_many_workers_at_once(limit: int | str, workers: int, together: int) -> None:
    assert at_once(limit, workers) == together


@pytest.mark.parametrize("limit", [0, -1, "0%", "101%", "two", "", "5 %", "1.5"])
def test_what_is_no_number_of_workers(limit: int | str) -> None:
    with pytest.raises(ValueError, match="neither a number above 0 nor a percentage"):
        at_once(limit, 5)


def test_those_that_have_something_to_be_done_keep_their_order() -> None:
    order = walking_order(CONTROL_PLANES, WORKERS, "cp1", "cp2")
    made = visits(order, {"w4", "cp2", "cp3", "w1"}, "40%")
    # A percentage is of all workers, not of those that are left.
    assert made == {"control_planes": ["cp3", "cp2"], "workers": ["w1", "w4"], "at_once": 2}


def test_the_visits_as_they_are_printed() -> None:
    made = visits(ORDER, {"cp1", "cp2", "w1", "w2", "w3"}, 2)
    assert lines(made, "reboot", {*CONTROL_PLANES, *WORKERS}, {"cp2": "etcd leader", "w2": "was left out of service by an earlier run"}) == [
        "Plan: reboot visits 5 nodes, in this order.",
        "  cp1         control plane, drained",
        "  cp2         control plane, drained; etcd leader",
        "  w1, w2, w3  workers, in waves of at most 2, drained; w2 was left out of service by an earlier run",
    ]
    assert lines(visits(ORDER, {"w1"}, 1), "renew_certificates", [], {})[1:] == ["  w1  worker, not drained"]
    assert lines(visits(ORDER, [], 1), "reboot", [], {}) == ["Plan: no node of this run needs reboot."]


DONE: dict[str, Any] = {"visit_began": 1.0, "visit_stage": "done", "visit_ended": 2.0}


@pytest.mark.parametrize(
    ("facts", "failure"),
    [
        ({}, None),
        (DONE, None),
        ({"visit_began": 1.0, "visit_stage": "work"}, None),
        ({**DONE, "visit_stage": "work", "visit_failed": "no answer"}, "no answer"),
        # What fails after the last stage has failed all the same.
        ({**DONE, "visit_failed": "no answer"}, "no answer"),
        ({**DONE, "visit_stage": "work"}, "its visit was not confirmed as finished"),
    ],
)
def test_how_a_visit_has_ended(facts: dict[str, Any], failure: str | None) -> None:
    hostvars = {"cp1": facts, "cp2": DONE}
    assert failures(["cp1", "cp2"], hostvars) == ({"cp1": failure} if failure else {})
    assert failed_visits(["cp1", "cp2"], hostvars) == ([f"cp1: {failure}"] if failure else [])
    assert standing(["cp1", "cp2"], hostvars) == (["cp2"] if failure else ["cp1", "cp2"])


def test_who_was_never_visited_is_told_at_the_end_where_nothing_else_explains_it() -> None:
    hostvars: dict[str, dict[str, Any]] = {"cp9": {}, "cp2": DONE, "cp3": {**DONE, "visit_failed": "no answer"}}
    assert failed_visits(["cp9", "cp2"], hostvars) == []
    assert failed_visits(["cp9", "cp2"], hostvars, at_end=True) == ["cp9: it was not visited, since --limit excludes it"]
    assert failed_visits(["cp3", "cp9", "cp2"], hostvars, at_end=True) == ["cp3: no answer"]


@pytest.mark.parametrize(
    ("result", "why"),
    [
        ({"msg": "no answer"}, "no answer"),
        ({"rc": 1}, "it failed"),
        (
            {"msg": "Failed to install some of the specified packages", "failures": ["No package kubelet-1.37.9 available."], "results": [], "rc": 1},
            "Failed to install some of the specified packages: No package kubelet-1.37.9 available.",
        ),
        # Of a loop, Ansible itself says "One or more items failed".
        (
            {
                "msg": "One or more items failed",
                "results": [
                    {"failed": True, "item": "cp1", "msg": "HAProxy does not find cp2 well"},
                    {"item": "cp2"},
                    {"unreachable": True, "msg": "no route"},
                ],
            },
            "HAProxy does not find cp2 well; no route",
        ),
    ],
)
def test_why_a_task_has_failed(result: dict[str, Any], why: str) -> None:
    assert why_failed(result) == why


def test_somebody_is_asked_where_every_visit_failed() -> None:
    assert standing(["cp1"], {"cp1": {"visit_failed": "no answer", "visit_ended": 2.0}}) == ["cp1"]


def test_how_many_are_visited_at_once_is_known_to_the_hosts_of_the_run() -> None:
    assert visited_at_once({}) == 1 and visited_at_once({"cp1": {}, "w1": {}}) == 1
    assert visited_at_once({"cp1": {}, "w1": {"walk": {"visits": {"at_once": 2}}}}) == 2
