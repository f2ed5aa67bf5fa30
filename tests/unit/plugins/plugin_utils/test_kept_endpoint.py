# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Procedures that write the proxies or the firewall keep an endpoint that `change_endpoint` has not removed yet."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import read_old_endpoint
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import ENDPOINT_RECORD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared

from builders.change_endpoint import moved_from_guide
from builders.cluster_plan import CONTROL_PLANES, request
from builders.machines import lay_out
from builders.rotate_ca import cluster

OLD = {"ports": [8443, 16443], "binds": ["*:16443", "*:8443"], "keepalived": True}
CONFIGURATION = """# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
frontend api
    mode tcp
    bind *:16443
    bind *:8443
    default_backend api_servers

frontend statistics
    bind 198.18.64.11:8404
"""


def planned(procedure, hosts=CONTROL_PLANES, **words):
    state = cluster()
    for host in hosts:
        state["found"][host].update(has_old_endpoint=True, old_endpoint=OLD)
        state["found"][host]["listening"].append({"port": 8443, "address": "0.0.0.0", "process": "haproxy"})
    return make_plan(prepared(request(procedure=procedure, words=words, inputs={"cluster_firewall": "nftables"}, **state), None))


def test_a_host_tells_where_its_proxy_serves_the_api(tmp_path):
    record = {"servers": ["[fd00::1]:8443", "api.lab.test:16443"], "virtual": ["fd00::1"]}
    lay_out(tmp_path, {"etc/haproxy/haproxy.cfg": CONFIGURATION, ENDPOINT_RECORD: json.dumps(record)})
    assert read_old_endpoint(lambda _argv: Result(0, "", ""), tmp_path) == {**OLD, "keepalived": False, "virtual": ["fd00::1"]}


@pytest.mark.parametrize(("procedure", "words"), [("rotate_ca", {"rotate": "all"}), ("repair", {})])
def test_the_old_port_stays_bound_and_open(procedure, words):
    made = planned(procedure, **words)
    assert [proxy["further_binds"] for proxy in made["proxies"].values()] == [["*:8443"]] * 3
    assert [host for host, openings in made["firewall"]["openings"].items() if any(one["port"] == "8443" for one in openings)] == list(CONTROL_PLANES)


def test_change_endpoint_closes_it():
    living = moved_from_guide()
    living.found["cp1"]["old_endpoint"] = OLD
    made = living.plan()
    assert made["proxies"]["cp1"]["further_binds"] == [] and "8443" not in str(made["firewall"])


def test_a_rotation_does_not_begin_while_a_proxy_serves_that_the_inventory_lacks():
    assert planned("rotate_ca", ["w1"], rotate="etcd")["todo"]
    with pytest.raises(RefusedPlan, match="w1: HAProxy still serves the old endpoint there"):
        planned("rotate_ca", ["w1"], rotate="all")
