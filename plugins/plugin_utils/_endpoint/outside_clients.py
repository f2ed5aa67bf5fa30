# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a client that is no node reaches the API."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import DEFAULT_NAME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def outside_server(situation: Situation) -> str:
    """The host and port in a kubeconfig that leaves the nodes; empty where the endpoint's own will do."""
    if not situation.endpoint_type.from_outside:
        return f"{url_host(str(situation.hosts[situation.course.primary].address))}:{API_SERVER}"
    # Only the nodes resolve the default name. The address is in the certificates too.
    if situation.endpoint_address and situation.endpoint_host == DEFAULT_NAME:
        return f"{url_host(str(situation.endpoint_address))}:{situation.endpoint_port}"
    return ""
