# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which proxies a visit, a join and a removal tell of a node behind forwarded ports."""

from dataclasses import replace

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, plan
from builders.forwarded_ports import ADDRESSES, OWN, PORTS, WEB, forwarding_already

ONE_NODE = {PORTS: [{"port": 80, "target_port": 30081, "nodes": "w2"}]}


def forwarders(procedure, inputs=WEB, cluster=CLUSTER, applied=WEB, **more):  # pylint: disable=dangerous-default-value
    made = plan(inputs=inputs, found=forwarding_already(applied), cluster=cluster, procedure=procedure, **more)
    return {host: tuple(visit["forwarders"]) for host, visit in made["visits"].items() if "forwarders" in visit}


def test_only_backends_are_drained_and_on_proxies_outside_the_limit_too():
    assert forwarders("reboot", ONE_NODE, applied=ONE_NODE, run=("w1", "w2")) == {"w2": CONTROL_PLANES}
    assert forwarders("remove_node", words={"remove": "w2"}, said=["remove"])["w2"] == CONTROL_PLANES
    assert "forwarders" not in str(plan(found=living(), cluster=CLUSTER, procedure="reboot")["visits"])


@pytest.mark.parametrize("edited", [{}, ONE_NODE, {PORTS: {**WEB[PORTS][0], "nodes": "wrokers"}}])
def test_what_the_proxies_forward_is_drained_whatever_the_inventory_says(edited):
    assert forwarders("reboot", edited) == dict.fromkeys(("w1", "w2", "w3"), CONTROL_PLANES)


def test_a_visit_that_keeps_the_pods_keeps_their_connections(monkeypatch):
    monkeypatch.setitem(PROCEDURES, "reboot", replace(PROCEDURES["reboot"], needs_drain=lambda _situation: False))
    assert forwarders("reboot") == {}


@pytest.mark.parametrize("removed", ["w1", "w2"])
def test_the_removal_of_a_ports_last_node_is_named(removed):
    made = plan(inputs=ONE_NODE, found=forwarding_already(ONE_NODE), cluster=CLUSTER, procedure="remove_node", words={"remove": removed}, said=["remove"])
    assert ("no node is behind port 80" in str(made["warnings"])) == (removed == "w2")


def test_a_procedure_without_drains_puts_back_what_a_killed_run_has_left():
    nodes = [*CLUSTER["nodes"][:-1], {**CLUSTER["nodes"][-1], "annotations": {MAINTENANCE: "killed"}}]
    assert forwarders("renew_certificates", cluster={**CLUSTER, "nodes": nodes}) == {"w3": CONTROL_PLANES}


def test_a_join_updates_the_proxies_outside_the_limit():
    found, cluster = {**forwarding_already(WEB), "w3": living("w3")["w3"]}, {**CLUSTER, "nodes": CLUSTER["nodes"][:-1]}
    assert plan(inputs=WEB, found=found, cluster=cluster, run=("cp1", "w3"))["forwarding"]["updated"] == ["cp2", "cp3"]
    assert "updated" not in plan(inputs=WEB, found=found, cluster=cluster, run=("w2",))["forwarding"]


@pytest.mark.parametrize("edit", [{}, {ADDRESSES: [OWN]}, {PORTS: [{"port": 80}]}, {PORTS: [*WEB[PORTS], {"port": 443}]}])
def test_a_removal_leaves_a_proxy_alone_that_has_other_settings(edit):
    found = {**forwarding_already(WEB), "cp3": forwarding_already({**WEB, **edit})["cp3"]}
    made = plan(inputs=WEB, found=found, cluster=CLUSTER, procedure="remove_node", words={"remove": "w2"}, said=["remove"])
    assert made["forwarding"].get("updated") == (["cp1", "cp2"] if edit else list(CONTROL_PLANES))
    assert any("forwarded ports differ" in line for line in made["warnings"]) == bool(edit)
