# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Forwarded ports in the drill's report."""

from __future__ import annotations

import json

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import record_action, report_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_analysis import beside, table

from builders.actions import run_action

PORT, CLOSED = "192.0.2.10:80", (0.01, "request: closed")
SERVED = [["r", 0.5, 0.6, None], ["w", 0.5, 0.6, None, 1], ["v", 0.6, 1]]


def report(directory, disturbed, fault="worker_powered_off", api=()):
    """Ten connections a second for 8 s. `disturbed` has the duration and failure of some, by their number."""
    records = [["f", 0, [["192.0.2.10", 80, "http"], ["192.0.2.10", 5432, ""]]], ["b", 0.5], *SERVED, *api, ["k", [1]], ["z", 8]]
    for number in range(80):
        seconds, why = disturbed.get(number, (0.01, None))
        records.append(["f0", number / 10, number / 10 + seconds, why])
    (directory / "rounds").mkdir()
    given = {"fault": fault, "scene": {}, "events": [["begin", 2], ["end", 5]], "load": [["ended", 8]]}
    run_action(record_action, {**given, "path": str(directory / "rounds/1.json"), "measured": [{"item": "w1", "records": "\n".join(map(json.dumps, records))}]})
    return run_action(report_action, {"directory": str(directory)})


@pytest.mark.parametrize(
    ("disturbed", "seconds"),
    [
        pytest.param({0: CLOSED}, 0.01, id="before the round"),
        pytest.param(dict.fromkeys(range(20, 24), (1.01, None)), 0.41, id="repeated SYNs"),
        pytest.param(dict.fromkeys(range(20, 35), (1.9, None)), 1.51, id="all late, none failed"),
        pytest.param(dict.fromkeys(range(20, 40, 2), CLOSED), 2.0, id="one backend of two"),
        pytest.param({20: CLOSED, 70: CLOSED}, 0.2, id="again at the return"),
        pytest.param(dict.fromkeys(range(20, 80), CLOSED), 6.0, id="for good"),
    ],
)
def test_a_port_has_the_budget_of_the_endpoint(tmp_path, disturbed, seconds):
    result = report(tmp_path, disturbed)
    assert result["faults"][0]["ports"][PORT]["worst"] == seconds
    assert result["failed"] == (f"at {PORT}, an outage of {seconds:.2f} s" in result["msg"]) == (seconds > 1)
    assert f"<td>{PORT}</td>" in (tmp_path / "drill.html").read_text()


@pytest.mark.parametrize(("fault", "limit"), [("api_server_slow", None), ("active_router_drained", 2.5)])
def test_overload_and_planned_moves_have_other_limits(tmp_path, fault, limit):
    (row,) = report(tmp_path, dict.fromkeys(range(20, 40), CLOSED), fault)["faults"]
    assert (row["held"], row["ports"][PORT]["limit"]) == (True, limit)


def test_what_cannot_be_measured_has_a_warning_and_no_figure(tmp_path, monkeypatch):
    warnings = []
    monkeypatch.setattr(report_action.Display, "warning", lambda _self, text: warnings.append(text))
    result = report(tmp_path, dict.fromkeys(range(10), CLOSED))
    assert (result["failed"], result["faults"][0]["ports"]) == (False, {})
    assert [text.partition(" was not measured")[0] for text in warnings] == [PORT, "port 5432"]


def test_a_figure_is_not_rounded_across_its_limit(tmp_path):
    result = report(tmp_path, {}, api=[["r", 2, 2.1, None], ["r", 2.5, 2.6, "reset"], ["r", 3.003, 3.1, None]])
    assert "an outage of 1.003 s is more than 1 s" in result["msg"]
    assert " 1.003 " in table(result["faults"])[1]
    assert [beside(0.999, 1), beside(0.746, 0.748), beside(0.04, 0, 1), beside(1.003, None)] == ["1.00", "0.746", "0.04", "1.00"]
