# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label that takes a node out of the load balancers of Services. Cloud controllers and MetalLB follow it."""

from __future__ import annotations

from typing import Any, Mapping

LABEL = "node.kubernetes.io/exclude-from-external-load-balancers"
# Says what has set the label. Without it the label is the owner's or kubeadm's, and stays.
EXCLUDED_FOR = "quorum.kubeadm/excluded-for"
VISIT, SHUTDOWN = "visit", "shutdown"
# No object tells when a load balancer has followed.
SECONDS = 15.0
INCLUSION = {"metadata": {"labels": {LABEL: None}, "annotations": {EXCLUDED_FOR: None}}}


def exclusion(reason: str) -> dict[str, Any]:
    """Return the patch of the Node."""
    return {"metadata": {"labels": {LABEL: "true"}, "annotations": {EXCLUDED_FOR: reason}}}


def is_excluded(node: Mapping[str, Any]) -> bool:
    """By anybody."""
    return LABEL in node["metadata"].get("labels", {})


def excluded_for(node: Mapping[str, Any]) -> str:
    """Return VISIT, SHUTDOWN, or nothing."""
    return str(node["metadata"].get("annotations", {}).get(EXCLUDED_FOR, ""))
