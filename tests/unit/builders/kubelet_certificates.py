# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of kubelet certificates."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, request

ON = {"cluster_kubelet_serving_certificates": True}
SIGNED = {
    "name": "kubelet-server",
    "path": "/var/lib/kubelet/pki/kubelet-server-current.pem",
    "not_before": "2026-11-28T16:12:52Z",
    "not_after": "2099-11-28T16:12:52Z",
    "names": [],
}


def cluster(signed: Collection[str] = (), required: Collection[str] = (), approver: bool = True) -> dict[str, Any]:
    """What six nodes are found to be, of which some have certificates of the cluster, and some API servers accept no others."""
    found = living()
    for host, node in found.items():
        serving = {"requested": host in signed, "required": host in required, "approver": "active" if approver and host in CONTROL_PLANES else ""}
        node.update(kubelet_serving=serving, certificates=[SIGNED] if host in signed else [])
    return found


def plan(found: dict[str, Any], inputs: dict[str, Any], procedure: str = "reconfigure", **more: Any) -> Plan:
    return make_plan(request(found=found, inputs=inputs, procedure=procedure, cluster=more.pop("known", CLUSTER), **more))
