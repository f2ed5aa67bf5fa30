# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The alerts of a drill, by what Prometheus 2.42 has answered about a HAProxy that hung."""

from __future__ import annotations

import json
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import report_action
from ansible_collections.quorum.kubeadm.plugins.filter._drill_rounds import drill_rounds
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import drill_alerts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_alerts import AT_RISK, BACKEND, HOST, MEMBER, NOT_READY, PROXY, Expectation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.prometheus import Prometheus

from builders.actions import run_action

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/drill/prometheus.json").read_text())


def prometheus(cluster="kubernetes", **answers):
    return Prometheus("http://192.0.2.40", cluster, lambda url: json.dumps({"data": {**CAPTURED, **answers}[Path(urlsplit(url).path).name]}), patience=0)


@pytest.mark.parametrize(
    ("fault", "changes", "required"),
    [
        ("active_router_powered_off", {}, {HOST, BACKEND, MEMBER, AT_RISK}),
        ("active_router_powered_off", {"by_command": False}, set()),
        ("active_router_frozen", {"by_command": False}, {PROXY, NOT_READY, BACKEND, MEMBER, AT_RISK}),
        ("cable_pulled", {"stacked_members": 5}, {HOST, BACKEND, MEMBER}),
        ("cable_pulled", {"stacked_members": 0}, {HOST, BACKEND}),
        ("cable_pulled", {"on_control_plane": False}, {HOST}),
        ("api_server_hung", {"own_proxies": False}, {NOT_READY}),
    ],
)
def test_the_required_alerts_follow_the_topology(fault, changes, required):
    usual = {"by_command": True, "on_control_plane": True, "stacked_members": 3, "own_proxies": True}
    assert drill_alerts.expectation(fault, **{**usual, **changes}).required == required


def test_a_fault_lasts_as_long_as_this_prometheus_needs():
    assert [drill_alerts.hold_for(prometheus(), required, 0) for required in ([PROXY], [])] == [10 + 9 + 2 * 10 + 30, 0]


@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ({"cluster": "other"}, "does not scrape the cluster other"),
        ({"rules": {"groups": []}}, "does not have the alert rules"),
        ({"rules": {"groups": [{"interval": 10, "rules": [{"name": PROXY, "duration": 900}]}]}}, "more than 600 s"),
        ({"query": CAPTURED["query_range"]}, f"{PROXY}: active"),
    ],
)
def test_a_prometheus_that_could_prove_nothing_is_refused(answers, words):
    with pytest.raises(RefusedValue, match=words):
        drill_alerts.hold_for(prometheus(**answers), [PROXY], 0)


def test_alerts_that_were_firing_before_are_left_out_and_others_are_marked():
    found = drill_alerts.observed({"Watchdog": [0, 100], "Other": [40, 80], PROXY: [40, 100]}, Expectation(frozenset({PROXY})), 0.5, 70, 100)
    assert [(one["alert"], one["expected"], drill_alerts.problem_of(one)) for one in found] == [("Other", False, ""), (PROXY, True, f"{PROXY} did not clear")]


def test_a_silent_alert_fails_the_drill(tmp_path, printed):
    kept = CAPTURED["round"]
    alerts = drill_alerts.watch(prometheus(), Expectation(frozenset({PROXY, HOST})), dict(kept["events"]), 0)
    (tmp_path / "rounds").mkdir()
    (tmp_path / "rounds/1.json").write_text(json.dumps({**kept, "alerts": alerts}))
    result = run_action(report_action, {"directory": str(tmp_path), "budget": 5})
    assert (result["failed"], result["msg"]) == (True, f"HAProxy hung on the active router: {HOST} did not fire")
    assert result["faults"][0]["alerts"][1:] == kept["alerts"]
    assert f"{HOST}   never" in "\n".join(printed)
    assert "<td>never</td>" in (tmp_path / "drill.html").read_text()


def test_a_long_loss_of_quorum_is_an_additional_round_in_which_only_lost_writes_count():
    fault = "etcd_without_quorum"
    assert drill_rounds([fault, "haproxy_hung"], alerts=True) == [(1, fault), (1, "haproxy_hung"), (drill_alerts.watched_round(fault), fault)]
    rounds = ({"fault": fault, "repeat": repeat, "figures": {"w1": {"lost_writes": lost}}} for repeat, lost in ((1, []), (0, []), (0, [7])))
    assert list(map(drill_alerts.has_limit, rounds)) == [True, False, True]
