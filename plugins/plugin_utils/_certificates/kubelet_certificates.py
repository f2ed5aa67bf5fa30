# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a cluster comes to kubelets that serve with certificates of its CA, and back, while `kubectl logs` goes on.

An API server with --kubelet-certificate-authority speaks to no kubelet that signs its own certificate. So on a living cluster kubelets request theirs first,
and API servers require them only when every node has one; on the way back, API servers go first. Each step is decided by what the nodes have, so a run that
was killed goes on where it stopped. A new cluster has nobody who reads logs yet, and gets both at once.
"""

from __future__ import annotations

from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SIGNED_BY_CLUSTER
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import has_expired
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class KubeletCertificates(TypedDict):
    """What this run is about."""

    requested: bool
    """Whether kubelets are to request their certificates from the cluster, for which control planes need an approver."""
    required: bool
    """Whether API servers are to accept no others."""
    missing: list[str]
    """The nodes of the cluster that have none, by their names there."""
    further: bool
    """Whether there is another step when this one is done everywhere."""
    approver_goes: bool
    """Whether control planes have an approver that nobody needs after this run."""


def _has_one(host: Host, situation: Situation) -> bool:
    """Whether a kubelet has a certificate of the cluster, as far as is known."""
    certificates = host.found["certificates"] if host.found else []
    return any(one["path"] == f"/{SIGNED_BY_CLUSTER}" and not has_expired(one, situation.request.now) for one in certificates)


def kubelet_certificates(situation: Situation) -> KubeletCertificates:
    """The next step towards what `cluster_kubelet_serving_certificates` says."""
    wanted = situation.inputs.kubelet_serving_certificates
    if situation.course.initialise:
        return KubeletCertificates(requested=wanted, required=wanted, missing=[], further=False, approver_goes=False)
    members = [host for host in situation.nodes if host.found is None or host.state in MEMBER_STATES]
    serving = [host.found["kubelet_serving"] for host in members if host.found]
    has_approver = any(one["approver"] for one in serving)
    # Without an approver of ours, the flag is the user's own, or that of a first run that was killed.
    required_now = any(one["required"] for one in serving) and (has_approver or (wanted and all(one["requested"] for one in serving)))
    having = {host.name for host in members if _has_one(host, situation)}
    # Also those that the inventory does not have.
    known = [node["name"] for node in situation.request.cluster["nodes"]] if situation.request.cluster else []
    missing = [name for name in dict.fromkeys([*known, *(host.name for host in members)]) if name not in having]
    required = wanted and (required_now or not missing)
    requested = wanted or required_now
    changes = "new settings" in situation.request.procedure.aspects
    needed = any(host.found is None or (host.found["kubelet_serving"]["requested"] and not (changes and host.in_run)) for host in members)
    return KubeletCertificates(
        requested=requested,
        required=required,
        missing=missing,
        further=(requested, required) != (wanted, wanted),
        approver_goes=has_approver and not requested and not needed and all(host.in_run for host in situation.control_planes),
    )
