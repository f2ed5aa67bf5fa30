# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that belongs to `site`."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MARKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens import revocable
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud import controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import trial


def _marked(situation: Situation) -> list[str]:
    """The hosts that get their labels and taints: new nodes, and those that an interrupted run has joined without coming to that.

    Such a node has registered with its taints. Those of an older node are left to `reconfigure`, since they may evict pods.
    """
    living = situation.request.cluster
    tokens = [token for token in living["bootstrap_tokens"] if token["ours"] or not situation.inputs.kubeadm_defaults] if living else []
    nodes = living["nodes"] if living and revocable(tokens) else []
    taints = {node["name"]: set(map(taint_text, node["taints"])) for node in nodes if MARKS not in node["annotations"]}
    return [
        host.host
        for host in situation.nodes
        if host.in_run and (host.inputs.node_labels or host.inputs.node_taints)
        if situation.course.steps[host.host] != "none" or (host.name in taints and all(taint in taints[host.name] for taint in host.inputs.node_taints))
    ]


def planned(situation: Situation) -> dict[str, Any]:
    """A control plane that joins writes its files from the cluster's ConfigMaps, so those of the others are compared with these first."""
    grows = not situation.course.initialise and situation.joining_as(control_plane=True)
    compared = [host.host for host in situation.members if grows and host.control_plane]
    return {"compared": compared, "marked": _marked(situation), **trial.for_joining(situation), **controller.planned(situation)}
