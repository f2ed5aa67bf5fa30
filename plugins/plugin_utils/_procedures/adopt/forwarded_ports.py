# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the ports that the collection forwards, and name those of somebody else's HAProxy."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import haproxy_places
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import HAPROXY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description, Facts

SUBJECT = "forwarded ports"


def _item(port: Mapping[str, Any], nodes: list[str], description: Description) -> dict[str, Any]:
    check = port["health_check"]
    optional = {
        "target_port": port["target_port"] != port["port"] and port["target_port"],
        # Only the default includes a worker that joins later.
        "nodes": set(nodes) != set(description.groups["workers"]) and nodes,
        "health_check": check["path"] if check and check["port"] == port["target_port"] else check,
        "proxy_protocol": port["proxy_protocol"],
    }
    return {"port": port["port"], **{key: value for key, value in optional.items() if value}}


def _ours(situation: Situation, facts: Facts, description: Description) -> None:
    forwarders = {host: found["forwarder"] for host, found in facts.found.items() if "forwarder" in found}
    if not forwarders:
        return
    # A proxy may have been down during the last change.
    first = max(forwarders, key=lambda host: sum(1 + len(port["backends"]) for port in forwarders[host]["ports"]))
    there, hosts, items = forwarders[first], {host.name: host.host for host in situation.nodes}, []
    for port in there["ports"]:
        if nodes := [hosts[name] for name in port["backends"] if name in hosts]:
            items.append(_item(port, nodes, description))
        else:
            description.note("unmanaged", SUBJECT, f"{port['port']} has no node, and site removes it unless you add it to cluster_forwarded_ports")
    if others := [host for host, other in forwarders.items() if other["ports"] != there["ports"]]:
        description.note("unmanaged", SUBJECT, f"differ from those of {first}, with which site replaces them", *others)
    description.set(forwarded_ports=items, forwarded_addresses=there["own_addresses"], forwarded_max_connections=there["max_connections"])
    if items:
        description.note("described", SUBJECT, listed(str(item["port"]) for item in items))


def _others(host: str, situation: Situation, facts: Facts, description: Description) -> None:
    """The role's haproxy.cfg has only the cluster's own ports, so further ones were added by hand."""
    bound, servers = haproxy_places(facts.text(host, HAPROXY))
    known = {situation.endpoint_port}
    if is_ours := bool(facts.own_text(host, HAPROXY)):
        known |= {port.number for port in situation.ports(situation.hosts[host])}
    ports = listed(str(port) for port in bound if port not in known)
    # Without another server, they are for statistics or an old endpoint.
    if not ports or all(server.endswith(f":{API_SERVER}") for server in servers):
        return
    if is_ours:
        description.note("unmanaged", SUBJECT, f"site removes {ports} from {HAPROXY}: move them to cluster_forwarded_ports", host)
    else:
        description.note("stays", SUBJECT, f"your HAProxy also serves {ports}; with an endpoint of type vip, cluster_forwarded_ports can do that", host)


def describe(facts: Facts, description: Description) -> None:
    """Takes the endpoint as described."""
    situation = description.situation(facts)
    _ours(situation, facts, description)
    for host in situation.hosts:
        _others(host, situation, facts, description)
