# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan makes of cluster_balancer_check."""

from __future__ import annotations

import pytest

from builders.cluster_plan import CONTROL_PLANES, cluster, living, plan

BALANCED = {"cluster_endpoint_type": "load_balancer", "cluster_endpoint_port": 16443}
REPORTER = {**BALANCED, "cluster_balancer_check": "reporter"}
LISTENER = {"port": 16445, "process": "api-health", "address": "0.0.0.0"}


def rebooting(inputs=REPORTER, reporting=CONTROL_PLANES, **differs):  # pylint: disable=dangerous-default-value
    found = {host: {**node, "listening": [LISTENER] if host in reporting else []} for host, node in living().items()}
    return plan(**{"procedure": "reboot", "found": found, "cluster": cluster(), "inputs": inputs, **differs})


def found_with(listener=LISTENER, asked=(), **differs):  # pylint: disable=dangerous-default-value
    return {
        host: {**node, "listening": [listener] if listener and host in CONTROL_PLANES else [], "own_proxies": [], "reporter_asked": host in asked, **differs}
        for host, node in living().items()
    }


def protection(made):
    return [(one["is_on"], one["text"]) for one in made["protections"] if one["name"] == "load balancer check"]


@pytest.mark.parametrize(
    ("inputs", "found", "leaves"),
    [
        (BALANCED, found_with(), False),
        (BALANCED, found_with(asked=("cp1",)), True),
        (BALANCED, found_with(asked=CONTROL_PLANES, own_proxies=["haproxy.service"]), False),
        ({**BALANCED, "cluster_balancer_check": "readyz"}, found_with(asked=CONTROL_PLANES), False),
    ],
)
def test_a_control_plane_leaves_a_load_balancer_that_is_seen_to_ask(inputs, found, leaves):
    made = rebooting(inputs, found=found)
    assert made["visits"]["cp2"].get("balancer", {}).get("observed", False) is leaves
    assert [is_on for is_on, _text in protection(made)] == [leaves]


@pytest.mark.parametrize("existing", [False, True])
def test_site_installs_reporters_for_a_check_that_may_come_later(existing):
    made = plan(inputs=BALANCED, **({"found": found_with(None), "cluster": cluster()} if existing else {}))
    assert (made["reporters"], made["endpoint"]["balancer"]["observed"], made["balancer"]["test"]) == (list(CONTROL_PLANES), True, "fail")
    assert [(is_on, "site" in text) for is_on, text in protection(made)] == [(False, False)] * existing
    assert "16445" not in str(made["places"])


@pytest.mark.parametrize("process", ["nginx", "haproxy", None])
def test_an_occupied_port_turns_the_default_off(process):
    made = plan(inputs=BALANCED, found=found_with({**LISTENER, "process": process}), cluster=cluster())
    assert (made["reporters"], made["inputs"]["balancer_check"]) == ([], "readyz")
    assert [(is_on, "cp1, cp2 and cp3" in text) for is_on, text in protection(made)] == [(False, True)]


def test_until_site_has_installed_reporters_nothing_is_added():
    made = rebooting(BALANCED, reporting=())
    assert (made["reporters"], "balancer" in made["endpoint"], "balancer" in made["visits"]["cp1"]) == ([], False, False)
    assert "16445" not in str(made["firewall"])


def test_control_planes_report_to_everybody_and_a_worker_watches():
    made = rebooting()
    assert made["reporters"] == list(CONTROL_PLANES)
    assert [one["sources"] for one in made["firewall"]["openings"]["cp1"] if one["port"] == "16445"] == [["any"]]
    where = {"host": "198.18.64.10", "port": 16443, "wait": 180}
    assert made["endpoint"]["balancer"] == where
    assert made["visits"]["cp2"]["balancer"] == {**where, "addresses": ["198.18.64.10"], "address": "198.18.64.12", "watcher": "w1", "watcher_address": ""}
    assert "balancer" not in made["visits"]["w1"]


def test_without_a_ready_worker_another_control_plane_watches():
    nodes = [{**node, "ready": node["control_plane"]} for node in cluster()["nodes"]]
    watched = rebooting(cluster=cluster(nodes=nodes), run=CONTROL_PLANES)["visits"]["cp1"]["balancer"]
    assert (watched["watcher"], watched["watcher_address"]) in [("cp2", "198.18.64.12"), ("cp3", "198.18.64.13")]


def test_a_control_plane_without_a_reporter_is_named():
    made = rebooting(reporting=("cp1", "cp3"))
    assert "balancer" not in made["visits"]["cp2"]
    assert [host for host, note in made["notes"].items() if "cannot leave the load balancer" in note] == ["cp2"]


@pytest.mark.parametrize(("inputs", "warned"), [({"cluster_balancer_check": "reporter"}, True), (REPORTER, False)])
def test_the_input_needs_a_load_balancer(inputs, warned):
    assert any("cluster_balancer_check" in text for text in plan(inputs=inputs)["warnings"]) is warned


def behind_own_haproxy(port=16443, servers=CONTROL_PLANES):
    addresses = [f"{rebooting(BALANCED)['nodes'][host]['address']}:6443" for host in servers]
    found = found_with({"port": port, "process": "haproxy", "address": "0.0.0.0"})
    return rebooting(BALANCED, found=found | {host: {**found[host], "foreign_proxy": {"socket": f"/{host}", "servers": addresses}} for host in ("cp1", "cp3")})


def test_an_api_server_is_drained_in_the_owners_haproxy():
    made = behind_own_haproxy()
    visit = made["visits"]["cp2"]
    assert (visit["proxies"], visit["sockets"], visit["backend"]) == (["cp1", "cp3"], {"cp1": "/cp1", "cp3": "/cp3"}, f"{made['nodes']['cp2']['address']}:6443")
    assert made["visits"]["w1"]["proxies"] == []
    assert [is_on for is_on, _text in protection(made)] == [True]


@pytest.mark.parametrize("differs", [{"port": 443}, {"servers": ("cp1", "cp3")}])
def test_a_haproxy_that_is_not_the_endpoint_of_a_control_plane_is_left_alone(differs):
    made = behind_own_haproxy(**differs)
    assert made["visits"]["cp2"]["proxies"] == []
    assert [is_on for is_on, _text in protection(made)] == [False]
