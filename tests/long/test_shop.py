# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application without a budget, as a client outside the cluster sees it. test_postgresql.py takes it through an upgrade."""

from __future__ import annotations

import json

import pytest
from harness import applications, client, shop
from harness.checks import assert_idle
from harness.commands import report

pytestmark = [applications.NEEDS, pytest.mark.usefixtures("application_bundles")]
REBOOT = ("reboot", "--limit=w1", "--extra-vars=reboot_all=yes")
REMOVE = ("remove_node", "--extra-vars=remove=w1")
ON_W1 = "^    Deployment default/shop on w1"


def visit_w1(cluster, replicas, *words, **variables):
    """Returns the run, its report as JSON, and the client."""
    result = cluster.logs / "result.json"
    cluster.environment["QUORUM_RESULT_FILE"] = str(result)
    with shop.deployed(replicas):
        with shop.Customer() as customer:
            run = cluster.run(*words, cluster_measure_urls=[shop.URL], **variables)
        assert len(shop.nodes()) == replicas
        assert client.get("deployment/shop")["metadata"]["generation"] == 1
    report(*run.lines("^[✓?~!✗]  |^(No )?Service|^URL"))
    (cost,) = json.loads(result.read_text())["costs"]
    assert cost["urls"][0]["url"] == shop.URL
    if "w1" not in client.nodes():
        cluster.run("site")
    assert_idle(applications.NODES)
    return run, cost, customer


def assert_stayed_up(run, cost, customer):
    assert customer.failed == 0 < customer.requests
    assert (cost["services"]["complete"], cost["services"]["outages"], cost["urls"][0]["lost"]) == (True, [], 0)
    run.says("^No Service was without a ready endpoint", "^[✓~]  w1 ")


def test_the_outage_of_one_replica_is_planned_and_reported(cluster):
    run, cost, customer = visit_w1(cluster, 1, *REBOOT, cluster_drain_replace_first=False)
    run.says("^  One replica, down until its replacement is ready", ON_W1, "^Service default/shop was down for ", "^!  w1 ")
    (outage,) = cost["services"]["outages"]
    assert outage["seconds"] == pytest.approx(customer.outage, abs=1)
    assert cost["urls"][0]["longest_outage"] == pytest.approx(customer.outage, abs=1)


@pytest.mark.parametrize("words", [REBOOT, REMOVE], ids=["reboot", "remove_node"])
def test_two_replicas_on_one_node_stay_up(cluster, words):
    run, cost, customer = visit_w1(cluster, 2, *words)
    assert run.lines(ON_W1) == []
    assert_stayed_up(run, cost, customer)


def test_one_replica_stays_up_with_its_replacement_first(cluster):
    run, cost, customer = visit_w1(cluster, 1, *REBOOT)
    run.says("^  One replica, kept up", ON_W1)
    assert_stayed_up(run, cost, customer)
