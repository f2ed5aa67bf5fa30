# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_plan had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import HOSTS_WITH_WORK
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.restoration import PlannedRestore
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import PAUSE_TAGS, RefusedPlan as Refused, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.failover import router_id
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import (
    Balancer,
    ContainerRuntime,
    Endpoint,
    HostsEntry,
    Kubeadm,
    Plan,
    PlannedBackend,
    PlannedLease,
    PlannedNode,
    PlannedVisit,
    Proxy,
    ProxyPorts,
    Vrrp,
)

__all__ = [
    "HOSTS_WITH_WORK",
    "PAUSE_TAGS",
    "Balancer",
    "ContainerRuntime",
    "Endpoint",
    "HostsEntry",
    "Kubeadm",
    "Plan",
    "PlannedBackend",
    "PlannedLease",
    "PlannedNode",
    "PlannedRestore",
    "PlannedVisit",
    "Proxy",
    "ProxyPorts",
    "Refused",
    "Vrrp",
    "make_plan",
    "router_id",
]
