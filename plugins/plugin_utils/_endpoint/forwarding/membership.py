# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which proxies get new backends from a join or a removal that does not otherwise configure them."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import Forwarding, forwarding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _concerned(wanted: Forwarding, situation: Situation) -> list[Host]:
    # Also if a killed run has removed the nodes already.
    if situation.request.removed:
        return situation.proxies
    backends = {one["host"] for port in wanted["ports"] for one in port["backends"]}
    joins = situation.request.procedure.gives_steps and not backends.isdisjoint(situation.course.joining)
    return [proxy for proxy in situation.proxies if joins and not proxy.in_run]


def _has_settings(proxy: Host, wanted: Forwarding) -> bool:
    """Other ports or addresses need keepalived and the firewall too. A port without backends does not show their settings."""
    there = proxy.found.get("forwarder") if proxy.found else None
    if there is None or not set(wanted["addresses"]) <= set(there["addresses"]) or there["max_connections"] != wanted["max_connections"]:
        return False
    ports = {port["port"]: {**port, "backends": None} for port in wanted["ports"]}
    return ports == {one["port"]: {**one, "backends": None} if one["backends"] else ports.get(one["port"]) for one in there["ports"]}


def updated_proxies(wanted: Forwarding, situation: Situation) -> list[str]:
    """Those on which nothing but the backends changes."""
    return [proxy.host for proxy in _concerned(wanted, situation) if _has_settings(proxy, wanted)]


def warn_of_backends(situation: Situation) -> Iterator[str]:
    """No refusal: a dead machine has to be replaceable, and the checks keep connections from a node that has left."""
    wanted = forwarding(situation)
    if wanted and situation.request.removed and (ports := listed(str(port["port"]) for port in wanted["ports"] if not port["backends"])):
        yield f"cluster_forwarded_ports: after this removal, no node is behind port {ports}. Add one to its nodes, and run quorum.kubeadm.site first."
    if wanted and (others := listed(proxy.host for proxy in _concerned(wanted, situation) if not _has_settings(proxy, wanted))):
        yield (
            f"{others}: does not answer, or its forwarded ports differ from the inventory, so they may keep the nodes that they have. "
            "Run `ansible-playbook quorum.kubeadm.site` afterwards, without --limit."
        )
