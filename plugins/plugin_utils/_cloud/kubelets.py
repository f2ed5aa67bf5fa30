# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What kubelets are told about their cloud, by the inputs or by the user's own flags and fields."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, PROVIDER_ID
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs

# Not every provider sets a zone.
INSTANCE_TYPE = "node.kubernetes.io/instance-type"


def flags(inputs: ClusterInputs, own: HostInputs) -> list[dict[str, str]]:
    """The ID is a flag and no field: of a cluster with one node, the field would become part of the configuration that all kubelets share."""
    return [*([dict(EXTERNAL)] if inputs.cloud_controller else []), *([{"name": PROVIDER_ID, "value": own.provider_id}] if own.provider_id else [])]


def users_flag(own: HostInputs, name: str) -> str | None:
    given = own.kubeadm_node_config.get("nodeRegistration", {}).get("kubeletExtraArgs") or []
    return next((str(flag["value"]) for flag in reversed(given) if flag["name"] == name), None)


def is_external(inputs: ClusterInputs, own: HostInputs) -> bool:
    """Whether a node is left to a cloud controller manager."""
    return bool(inputs.cloud_controller) or users_flag(own, EXTERNAL["name"]) == EXTERNAL["value"]


def users_provider_id(own: HostInputs) -> str:
    return users_flag(own, PROVIDER_ID) or str(own.kubelet_config.get("providerID") or "")


def provider_id(own: HostInputs) -> str:
    return own.provider_id or users_provider_id(own)
