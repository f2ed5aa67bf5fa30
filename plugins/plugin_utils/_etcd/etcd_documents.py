# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What kubeadm is told of an etcd that does not run on the control planes."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import API_SERVER_CLIENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_CA
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Document = dict[str, Any]

# A kubelet without a cluster serves nobody, and has no API server to ask.
STANDALONE_KUBELET: Document = {
    "enableServer": False,
    "authentication": {"webhook": {"enabled": False}, "x509": {"clientCAFile": ""}},
    "authorization": {"mode": "AlwaysAllow"},
    "rotateCertificates": False,
    "serverTLSBootstrap": False,
}
# The fields of the ClusterConfiguration on which a member's files depend.
OF_MEMBERS = ("kubernetesVersion", "imageRepository", "networking", "encryptionAlgorithm", "certificateValidityPeriod", "etcd")


def for_control_planes(configuration: Document, situation: Situation) -> Document:
    """A ClusterConfiguration with etcd.external in the place of etcd.local, unless etcd is stacked."""
    if situation.etcd.beside_api_servers:
        return configuration
    ours = {
        "endpoints": [dedicated.client_url(host) for host in dedicated.hosts(situation)],
        "caFile": f"/{ETCD_CA}",
        "certFile": f"/{API_SERVER_CLIENT}.crt",
        "keyFile": f"/{API_SERVER_CLIENT}.key",
    }
    return {**configuration, "etcd": {"external": ours if situation.etcd.dedicated else configuration.get("etcd", {}).get("external", {})}}


def for_members(configuration: Document) -> Document:
    """The ClusterConfiguration from which kubeadm writes the files of a dedicated etcd host."""
    return {name: value for name, value in configuration.items() if name in OF_MEMBERS}


def kubelet_patch(own: Document, shared: Document) -> Document:
    """What sets the kubelet of a dedicated etcd host apart from the cluster's."""
    return {**{name: value for name, value in own.items() if shared.get(name) != value}, **STANDALONE_KUBELET}
