# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that are out of the cluster because their certificates have expired."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import KUBELET_CLIENT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import Order
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _members(situation: Situation) -> list[Host]:
    return [host for host in situation.with_kubelet if host.in_run and host.in_service]


def expired(situation: Situation) -> Order:
    """The nodes of the run that nobody is served by any more, since their certificates have expired: they need not be taken out of service.

    A control plane whose API server is ready is none of them, whatever has expired there, and a worker only when its kubelet cannot reach the cluster.
    """
    now = situation.request.now
    silent = [host for host in _members(situation) if host.expired(now) and not (host.found and host.found["api_ready"])]
    order = Order(
        control_planes=[host.host for host in silent if host.state == "control_plane"],
        workers=[host.host for host in silent if host.state == "worker" and KUBELET_CLIENT in host.expired(now)],
    )
    # A dedicated etcd's member whose certificates have expired is out of the quorum already.
    etcd = [host.host for host in silent if host.etcd_only and any(name.startswith("etcd-") for name in host.expired(now))]
    return {**order, "etcd": etcd} if etcd else order
