# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes get new certificates."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SIGNED_BY_CLUSTER
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import (
    ETCD_CLIENT,
    KUBELET_CLIENT,
    KUBELET_SERVER,
    RENEWED_BY_KUBEADM,
    Certificate,
    is_due,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.expired_nodes import _members, expired
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _is_renewed(certificate: Certificate, situation: Situation) -> bool:
    """Whether kubeadm_certificates renews it in time. What the cluster has signed for a kubelet is renewed by the kubelet itself, as long as it is valid."""
    if certificate["name"] == ETCD_CLIENT and not situation.etcd.ours:
        return False
    return certificate["name"] in RENEWED_BY_KUBEADM or (certificate["name"] == KUBELET_SERVER and certificate["path"] != f"/{SIGNED_BY_CLUSTER}")


def renewable(host: Host, situation: Situation) -> list[Certificate]:
    return [one for one in host.found["certificates"] if _is_renewed(one, situation)] if host.found else []


def due(host: Host, situation: Situation) -> list[str]:
    """The names of the certificates that a visit renews without renew_all."""
    now = situation.request.now
    client = [KUBELET_CLIENT] if host.control_plane and KUBELET_CLIENT in host.expired(now) else []
    return [*(one["name"] for one in renewable(host, situation) if is_due(one, now)), *client]


def todo(situation: Situation) -> list[str]:
    """The other nodes on which a certificate is due or a component has not read its new one; all of them where the user says so.

    None where no API server serves: then all is done at once, since there is nobody to go on serving.
    """
    if not situation.course.serving:
        return []
    away, every = all_hosts(expired(situation)), situation.said("renew_all")
    members = [host for host in _members(situation) if host.host not in away]
    return [host.host for host in members if host.found and (every or host.found["outdated_components"] or due(host, situation))]
