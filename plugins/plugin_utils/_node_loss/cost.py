# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a lost node would cost a cluster, by the settings that it runs with."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.upgrade import minor
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.budget_checks import other_tolerations


def cost(inputs: Mapping[str, Any], cluster: Mapping[str, Any], found: Mapping[str, Mapping[str, Any]]) -> tuple[str, bool] | None:
    """The cost in words, and whether it exceeds the budget; None if no control plane tells."""
    running = [flags for node in found.values() if (flags := node.get("heartbeats", {}).get("flags")) is not None]
    if not running:
        return None
    detected = max(timings.detection(flags, minor(cluster.get("version") or inputs["kubernetes_version"])) for flags in running)
    toleration = max(map(timings.toleration_of, running))
    others = other_tolerations(cluster, toleration)
    text = f"its pods leave their Services within {detected:g} s, and are evicted {toleration} s later{f' ({others})' if others else ''}"
    has = dns_and_api.adopted(cluster)
    text += "" if has["dns_on_every_node"] else "; some DNS queries fail meanwhile if it ran CoreDNS"
    text += "" if has["pods_use_endpoint"] else "; pods' connections to its API server hang for up to 45 s"
    budget = inputs.get("node_loss_budget")
    if budget and detected > budget:
        return f"{text}; run `ansible-playbook quorum.kubeadm.reconfigure` for the budget of {budget} s", True
    return text + ("" if budget else "; see docs/configuration/node-loss.md"), False
