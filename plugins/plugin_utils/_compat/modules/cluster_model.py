# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_model had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.course import Course, Step, set_course, what_is_left, what_is_lost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import (
    OTHER_KUBERNETES,
    Host,
    Key,
    grouped,
    is_place_of,
    may_serve,
    peer_addresses,
    resolve_hosts,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.network.proxy_timings import ProxyTimings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.request import Containerd, Kubelet, Listener, Node, Resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import ETCD_PREFLIGHT, Situation, look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.plan import is_restored, restoring

__all__ = [
    "ETCD_PREFLIGHT",
    "OTHER_KUBERNETES",
    "Containerd",
    "Course",
    "Host",
    "Key",
    "Kubelet",
    "Listener",
    "Node",
    "ProxyTimings",
    "Request",
    "Resolved",
    "Situation",
    "Step",
    "grouped",
    "is_place_of",
    "is_restored",
    "look",
    "may_serve",
    "peer_addresses",
    "resolve_hosts",
    "restoring",
    "set_course",
    "what_is_left",
    "what_is_lost",
]
