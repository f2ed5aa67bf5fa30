# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels and taints of the inventory beside those of kubeadm's own document of a node."""

from __future__ import annotations

from typing import Any

import pytest

from builders.cluster_plan import CLUSTER, living, plan

OWN = {"key": "node-role.kubernetes.io/control-plane", "effect": "NoSchedule"}
GPU = {"key": "example.org/gpu", "value": "a100", "effect": "NoSchedule"}


def registration(host: str, **inputs: Any) -> dict[str, Any]:
    """What kubeadm is told of a host; without the flag that has its address."""
    described: dict[str, Any] = plan(hosts={host: {f"cluster_{name}": value for name, value in inputs.items()}})["nodes"][host]["join_configuration"]
    told: dict[str, Any] = described["nodeRegistration"]
    return {"labels": [flag["value"] for flag in told["kubeletExtraArgs"] if flag["name"] == "node-labels"], "taints": told.get("taints")}


@pytest.mark.parametrize(
    ("host", "inputs", "expected"),
    [
        ("w1", {}, {"labels": [], "taints": None}),
        # Only an administrator may set the second one.
        ("w1", {"node_labels": {"example.org/rack": "a", "node-role.kubernetes.io/gpu": "", "b": ""}}, {"labels": ["example.org/rack=a,b="], "taints": None}),
        ("w1", {"node_taints": ["example.org/gpu=a100:NoSchedule"]}, {"labels": [], "taints": [GPU]}),
        # kubeadm leaves its own taint out where it is told of any.
        ("cp2", {"node_taints": ["example.org/gpu=a100:NoSchedule"]}, {"labels": [], "taints": [OWN, GPU]}),
        ("cp2", {"node_taints": ["node-role.kubernetes.io/control-plane:NoSchedule"]}, {"labels": [], "taints": [OWN]}),
        (
            "cp2",
            {
                "node_labels": {"b": "1"},
                "node_taints": ["c=:NoExecute"],
                "kubeadm_node_config": {"nodeRegistration": {"taints": [], "kubeletExtraArgs": [{"name": "node-labels", "value": "a=1"}]}},
            },
            {"labels": ["a=1,b=1"], "taints": [{"key": "c", "effect": "NoExecute"}]},
        ),
    ],
)
def test_with_what_a_node_registers(host: str, inputs: dict[str, Any], expected: dict[str, Any]) -> None:
    assert registration(host, **inputs) == expected


def test_new_nodes_alone_get_the_rest_at_the_end() -> None:
    hosts = {host: {"cluster_node_labels": {"node-role.kubernetes.io/worker": ""}, "cluster_node_taints": ["a=b:NoSchedule"]} for host in ("w1", "w2")}
    made = plan(hosts=hosts, found=living("w2"), cluster=CLUSTER)
    assert made["marked"] == ["w2"]
    assert made["nodes"]["w2"]["marks"] == ["node-role.kubernetes.io/worker", "a:NoSchedule"]


def test_a_taint_that_empties_nodes_is_told_before() -> None:
    nodes = [{**node, "taints": [{"key": "a", "value": "b", "effect": "NoExecute"}] if node["name"] == "w1" else []} for node in CLUSTER["nodes"]]
    hosts = {host: {"cluster_node_taints": ["a=b:NoExecute", "c:NoSchedule", "a/agent-not-ready:NoExecute"]} for host in ("w1", "w2", "w3")}
    made = plan(hosts=hosts, found=living(), cluster={**CLUSTER, "nodes": nodes}, procedure="reconfigure")
    assert made["warnings"] == [
        "w2 and w3: the taint a=b:NoExecute immediately evicts every pod there that does not tolerate it, whatever its PodDisruptionBudget says."
    ]


@pytest.mark.parametrize(("tokens", "marked"), [([], []), ([{"id": "abcdef", "description": "", "expires": None, "ours": True}], ["w1"])])
def test_a_node_that_a_killed_run_has_joined_gets_its_labels(tokens, marked):
    """w2 has got them, and w3 has not registered with the taint, so it is older than that input."""
    inputs = {"cluster_node_labels": {"node-role.kubernetes.io/worker": ""}, "cluster_node_taints": ["a=b:NoSchedule"]}
    taints = [{"key": "a", "value": "b", "effect": "NoSchedule"}]
    differs = {"w1": {"taints": taints}, "w2": {"taints": taints, "annotations": {"quorum.kubeadm/marks": "a:NoSchedule"}}}
    cluster = {**CLUSTER, "bootstrap_tokens": tokens, "nodes": [{**node, **differs.get(node["name"], {})} for node in CLUSTER["nodes"]]}
    assert plan(hosts=dict.fromkeys(("w1", "w2", "w3"), inputs), found=living(), cluster=cluster)["marked"] == marked
