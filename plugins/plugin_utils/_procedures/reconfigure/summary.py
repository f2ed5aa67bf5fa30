# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a reconfiguration announces besides the differences that it applies."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.kubelet_certificates import kubelet_certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import token_issuers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.steps import Reconfiguration

SHOWN = 6


def _deferred(situation: Situation) -> Iterator[str]:
    if timings.needs_another_step(situation):
        waits_for_kubelets = timings.step(situation).flags is not None
        yield f"restarts the {'controller managers' if waits_for_kubelets else 'kubelets'} with the timings of cluster_node_loss_budget"
    if token_issuers.needs_another_step(situation):
        yield "restarts the API servers, which then sign tokens as the new issuer"
    certificates, in_run = kubelet_certificates(situation), {host.name for host in situation.nodes if host.in_run}
    if certificates["further"] and situation.inputs.kubelet_serving_certificates:
        if in_run.issuperset(certificates["missing"]) and any(host.in_run for host in situation.control_planes):
            yield "restarts the API servers, which then accept only kubelet certificates of the cluster's CA"
    elif certificates["further"] and all(host.in_run for host in situation.control_planes):
        yield "restarts the kubelets, which then sign their own certificates"


def summary(situation: Situation) -> Iterator[str]:
    """The work that follows the visits."""
    for work in _deferred(situation):
        yield f"A second pass follows, with a plan of its own. It {work}."
    if kubelet_certificates(situation)["approver_goes"]:
        yield "After the visits, the approver of kubelet serving certificates is removed from the control planes."
    wanted = situation.inputs.orderly_shutdown
    differing = [host.host for host in situation.with_kubelet if host.in_run and host.found and bool(host.found.get("orderly_shutdown")) != wanted]
    if differing:
        yield f"After the visits, the service of cluster_orderly_shutdown is {'installed on' if wanted else 'removed from'} {abridged(differing, SHOWN)}."


def kubelet_lines(made: Reconfiguration, drained: Sequence[str], plan: Mapping[str, Any]) -> Iterator[str]:
    """What a change of kubelets entails."""
    if drained:
        yield f"{abridged(drained, SHOWN)}: running pods cannot follow the kubelet's new settings. They need a drain, and new CPU and memory checkpoints."
    if any("kubelet" in made["hosts"][host]["components"] for host in plan["nodes"]):
        yield "Each node whose kubelet changes starts a test pod, before and after."
