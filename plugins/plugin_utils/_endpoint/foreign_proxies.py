# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Someone else's HAProxy on hosts of the cluster, as guides set it up. It checks only the port, so an API server is drained in it before maintenance."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import host_port
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def backend(host: Host) -> str:
    """The API server of a control plane, as HAProxy prints its address."""
    return host_port(str(host.address), API_SERVER)


def sockets(host: Host, situation: Situation) -> dict[str, str]:
    """By host, the runtime socket of each such proxy that listens on the endpoint's port and forwards to this control plane."""
    # Nothing would enable a removed server when its host joins again.
    if not situation.endpoint_type.balanced or host in situation.leaving:
        return {}
    return {
        name: found["foreign_proxy"]["socket"]
        for name, found in situation.request.found.items()
        if "foreign_proxy" in found
        and backend(host) in found["foreign_proxy"]["servers"]
        and any((one["port"], one["process"]) == (situation.endpoint_port, "haproxy") for one in found["listening"])
    }


def drain_all(situation: Situation) -> bool:
    """Whether every control plane can be drained in such proxies."""
    return all(sockets(host, situation) for host in situation.control_planes)
