# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a lost node would cost a cluster, by the settings that it runs with."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor


def _other_tolerations(cluster: Mapping[str, Any], usual: set[int]) -> str:
    """The running pods that are evicted from a lost node after another time than new ones; empty for none."""
    others = [one for one in cluster.get("pod_demands", {}).get("tolerations", []) if one["seconds"] not in usual]
    more = [f" and {one['pods'] - len(one['names'])} more" if one["pods"] > len(one["names"]) else "" for one in others]
    return "; ".join(f"{one['seconds']} s for {', '.join(one['names'])}{rest}" for one, rest in zip(others, more, strict=True))


def cost(inputs: Mapping[str, Any], cluster: Mapping[str, Any], found: Mapping[str, Mapping[str, Any]]) -> tuple[str, bool] | None:
    """The cost in words, and whether it exceeds the budget; None if no control plane tells."""
    running = [flags for node in found.values() if (flags := node.get("heartbeats", {}).get("flags")) is not None]
    if not running:
        return None
    detected = max(timings.detection(flags, minor(cluster.get("version") or inputs["kubernetes_version"])) for flags in running)
    toleration = max(map(timings.toleration_of, running))
    early = max(cluster.get("evictions", {}).get("seconds") or 0, 0)
    text = f"its pods leave their Services within {detected:g} s, and are evicted {toleration} s later"
    text += f", or {early} s if they lose nothing by it" if early else ""
    text += f" ({others})" if (others := _other_tolerations(cluster, {toleration, early or toleration})) else ""
    has = dns_and_api.adopted(cluster)
    if not has["dns_on_every_node"]:
        text += "; some DNS queries fail meanwhile if it ran CoreDNS"
    elif cluster["dns_and_api"].get("dns_is_ignored"):
        text += "; some DNS queries fail meanwhile, because Cilium lacks the value loadBalancer.serviceTopology"
    text += "" if has["pods_use_endpoint"] else "; pods' connections to its API server hang for up to 45 s"
    budget = inputs.get("node_loss_budget")
    if budget and detected > budget:
        return f"{text}; run `ansible-playbook quorum.kubeadm.reconfigure` for the budget of {budget} s", True
    return text, False
