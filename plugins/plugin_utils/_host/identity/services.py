# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which cluster a dedicated etcd host or a proxy serves. Neither has a kubelet's certificate that would tell."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import pins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host


def foreign_service(host: Host, control_planes: Iterable[Host], related: Collection[str]) -> str:
    """What a host runs for another cluster than that of these control planes; empty if nothing. `related` is the lineage of their CA."""
    of_etcd = {one.etcd["ca_hash"] for one in control_planes} - {None}
    if not host.node and host.etcd["dedicated"] and of_etcd and host.etcd["ca_hash"] not in (None, *of_etcd, *related):
        return "etcd"
    trusted = pins(host.found.get("proxy_authorities", "")) if host.found and host.state == "clean" else set()
    return "HAProxy" if trusted and related and trusted.isdisjoint(related) else ""
