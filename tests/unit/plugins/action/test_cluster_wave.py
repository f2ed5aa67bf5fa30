# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the choice of a wave asks a control plane, and when."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import wave_action

from builders.actions import run_action


def choose(*, limit=3, allowed=None, drains=True, **words):
    """Return the result and the questions. w0 was out of service, and is done."""
    asked = []

    def answer(module_args, **_others):
        asked.append(module_args)
        return {"wave": ["node1", "node3"]}

    variables = {
        "planned": {"plan": {"visits": {f"w{number}": {"name": f"node{number}"} for number in range(5)}, "drains": drains, "words": words}},
        "walk": {"visits": {"at_once": limit}, "waves": {"groups": [["w0"], ["w1", "w2", "w3"], ["w4"]], "out": ["w0"], "apart": []}},
        "hostvars": {"localhost": {"__progress": {"allowed": allowed}}},
    }
    return run_action(wave_action, {"hosts": ["w1", "w2", "w3"], "drain": drains}, variables, _execute_module=answer), asked


@pytest.mark.parametrize("drains", [True, False])
def test_it_asks_by_the_names_of_nodes_and_within_stop_after(drains):
    result, asked = choose(allowed=2, drains=drains, skip_drain=not drains)
    assert asked == [{"wave_info": {"nodes": ["node1", "node2", "node3"], "later": ["node4"], "out": [], "limit": 2, "drain": drains}}]
    assert (result["hosts"], result["nodes"]) == (["w1", "w3"], ["node1", "node3"])


@pytest.mark.parametrize(("given", "hosts"), [({"allowed": 0}, ["w1"]), ({"allowed": 1}, ["w1"]), ({"drains": False, "limit": 2, "allowed": 5}, ["w1", "w2"])])
def test_nothing_is_read_for_one_node_or_if_no_pod_is_interrupted(given, hosts):
    result, asked = choose(**given)
    assert (result["hosts"], asked) == (hosts, [])


@pytest.mark.parametrize(
    ("serving", "hosts"), [({"port_80": list("abcd")}, "ab"), ({"port_80": list("ab"), "port_443": list("bc")}, "acd"), ({}, "abcd"), (None, "a")]
)
def test_a_wave_leaves_half_of_the_nodes_that_serve_a_forwarded_port(serving, hosts):
    visits = {host: {"name": host, "forwarders": ["cp1"]} for host in "abcd"}
    variables = {"planned": {"plan": {"visits": visits}}, "walk": {"visits": {"at_once": 4}}, "hostvars": {"localhost": {}}}
    assert run_action(wave_action, {"hosts": list(visits), "serving": serving}, variables)["hosts"] == list(hosts)
