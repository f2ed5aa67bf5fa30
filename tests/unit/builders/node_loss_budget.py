# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of node loss budget."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import LEASE, TOLERATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.node_marks import CONTROL_PLANE_TAINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan

from builders.cluster_plan import CLUSTER as UNTAINTED, CONTROL_PLANES, living, request

CLUSTER = {**UNTAINTED, "nodes": [{**node, "taints": [CONTROL_PLANE_TAINT] * node["control_plane"]} for node in UNTAINTED["nodes"]]}
BUDGET, RESERVE = "cluster_node_loss_budget", {"cluster_reserve_resources": True}


def flags(plan, component="controllerManager"):
    return timings.flags_in(plan["kubeadm"]["cluster_configuration"].get(component))


def arguments(named):
    return {"extraArgs": [{"name": name, "value": value} for name, value in named.items()]}


def visit(plan, host, found):
    found[host]["heartbeats"] = {
        "budget": plan["inputs"]["node_loss_budget"] or 0,
        "lease": plan["kubeadm"]["kubelet_configuration"].get(LEASE, 40),
        "script": True,
        "flags": {**flags(plan), **{name: value for name, value in flags(plan, "apiServer").items() if name in TOLERATIONS}}
        if host in CONTROL_PLANES
        else None,
    }


def built(budget):
    found, plan = living(), make_plan(request(inputs={BUDGET: budget or 0}))
    for host in found:
        visit(plan, host, found)
    return found


def reconfigure(found, inputs, cluster=CLUSTER, **more):
    return make_plan(request(found=found, inputs=inputs, procedure="reconfigure", cluster=cluster, **more))
