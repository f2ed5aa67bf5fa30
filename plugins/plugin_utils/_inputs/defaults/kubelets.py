# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether kubelets get serving certificates of the cluster CA by default."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import scalar
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES, PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.name_constraints import forbidden_kubelet_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.new_defaults import switches_defaults_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection, off, on, remedy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubelet_checks import check_kubelet_certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.timings import flags_in
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

NAME, BOOTSTRAP = "kubelet_serving_certificates", "serverTLSBootstrap"
OWN_FLAGS = frozenset({"tls-cert-file", "rotate-server-certificates"})


def _has_approver(situation: Situation) -> bool:
    return any(host.found["kubelet_serving"]["approver"] for host in situation.control_planes if host.found)


def _owners_settings(situation: Situation) -> bool:
    """Whether the owner provides the kubelets' certificates in another way."""
    wanting = replace(situation, inputs=replace(situation.inputs, kubelet_serving_certificates=True))
    flags = {flag["name"] for host in situation.nodes for flag in host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("kubeletExtraArgs") or ()}
    patched = any(word in patch["content"] for patch in kubeadm_patches.usable(situation.inputs.kubeadm_patches) for word in (BOOTSTRAP, "tlsCertFile"))
    requests = patched or flags & OWN_FLAGS or any(host.inputs.kubelet_config.get(BOOTSTRAP) for host in situation.nodes)
    return any(check_kubelet_certificates(wanting)) or bool(requests and not _has_approver(situation))


def _obstacle(situation: Situation) -> str:
    """Why a kubelet would get no certificate, or one that API servers reject."""
    members = [(host.host, host.found) for host in situation.control_planes if host.found and host.state in MEMBER_STATES]
    controller = flags_in(situation.inputs.kubeadm_config.get("controllerManager"))
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    if _owners_settings(situation):
        return "the inventory has its own settings for the kubelets' certificates"
    if keyless := [host for host, found in members if not found.get("has_ca_key", True)]:
        return f"the cluster CA has no key on {listed(keyless)}"
    if situation.certificates_dir != f"/{PKI}":
        return f"the approver needs the certificates in /{PKI}: link them there, and write cluster_{NAME}: true"
    if "-csrsigning" in controller.get("controllers", "") or any(name.startswith("cluster-signing-") and name.endswith("-file") for name in controller):
        return "cluster_kubeadm_config changes how the controller manager signs certificates"
    if shared := [address for address, count in Counter(address for node in nodes for address in set(node["addresses"])).items() if count > 1]:
        return f"several nodes have the address {abridged(shared, 3)}"
    if outside := forbidden_kubelet_names(situation):
        return f"the name constraints of the cluster CA do not allow {abridged(outside, 3)}"
    return ""


def _is_present(situation: Situation) -> bool:
    """The ConfigMap tells of an archive, and of a first run that was killed before it installed the approver."""
    document = situation.request.cluster["documents"]["kubelet"] if situation.request.cluster else None
    is_stored = scalar(document or "", BOOTSTRAP) == "true"
    if not situation.request.restoration:
        return is_stored or _has_approver(situation)
    # A restored API server requires them at once.
    seen = [host.found for host in situation.nodes if host.found and (host.state in MEMBER_STATES or situation.is_taken_back(host))]
    return is_stored if document else _has_approver(situation) and all(found["kubelet_serving"]["requested"] for found in seen)


def choose(situation: Situation) -> dict[str, bool]:
    if _is_present(situation):
        return {NAME: not _owners_settings(situation)}
    return {NAME: switches_defaults_on(situation) and not _obstacle(situation)}


def protections(situation: Situation) -> Iterator[Protection]:
    name = "verified kubelets"
    required = [host.found["kubelet_serving"]["required"] for host in situation.control_planes if host.found and host.state in MEMBER_STATES]
    if situation.inputs.kubelet_serving_certificates if situation.course.initialise else required and all(required):
        yield on(name, "API servers accept only kubelets with a certificate of the cluster CA")
    else:
        yield off(name, f"API servers trust whatever answers on a kubelet's port; {remedy(situation, NAME, _obstacle(situation))}")
