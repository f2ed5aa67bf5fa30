# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `verify` says of forwarded ports. The proxies' faults fail it; an application that is down is its owner's, and must not fail a repair."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import Forwarder
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import ForwardedPort, Forwarding, configured

SITE = "run `ansible-playbook quorum.kubeadm.site`"
NAMED = 5


def _servers(there: Forwarder, port: int, *statuses: str) -> list[str]:
    return [name for name, status in (there["running"] or {}).get(str(port), {}).items() if status in statuses]


def _serving(port: ForwardedPort, forwarders: Mapping[str, Forwarder]) -> set[str]:
    return {name for there in forwarders.values() for name in _servers(there, port["port"], "UP")}


def faults(wanted: Forwarding, found: Mapping[str, Any], forwarders: Mapping[str, Forwarder], vip: str) -> Iterator[str]:
    """Of one proxy, given the forwarders of all."""
    there = found.get("forwarder")
    if there is None:
        yield from [f"has no forwarder: {SITE}"] if forwarders else []
        return
    if there["running"] is None:
        yield "the forwarder does not answer: see `journalctl -u quorum-forwarder`"
        return
    if not found.get("forwarder_rules", True):
        exposed = f", so the API is open at {listed(there['own_addresses'])}" if there["own_addresses"] else ""
        yield f"the forwarder's packet rules are not loaded{exposed}: run `systemctl restart quorum-forwarder-rules` there"
    own = {one["address"] for interface in found["interfaces"] for one in interface["addresses"]}
    for address in (one for one in wanted["addresses"] if one in there["addresses"] and (one in own) != (vip in own)):
        yield f"has only one of {vip} and {address}, which move together: see `journalctl -u keepalived`"
    if {str(one["port"]): set(one["backends"]) for one in there["ports"]} != {port: set(servers) for port, servers in there["running"].items()}:
        yield f"the forwarder does not run with its configuration: {SITE}"
    for port in wanted["ports"]:
        if drained := _servers(there, port["port"], "DRAIN", "MAINT"):
            yield f"port {port['port']} has {abridged(drained, NAMED)} out of service: finish the interrupted procedure, or restart quorum-forwarder"
        elif _serving(port, forwarders).intersection(_servers(there, port["port"], "DOWN")) and not _servers(there, port["port"], "UP"):
            yield f"reaches no node at port {port['target_port']}, while other proxies do: look at the firewalls between them"


def warnings(wanted: Forwarding | None, forwarders: Mapping[str, Forwarder]) -> Iterator[str]:
    """What `site` has not applied yet, and ports without an application."""
    if wanted is None or not forwarders:
        yield f"no proxy forwards them yet: {SITE}" if wanted else f"the inventory has none, so quorum.kubeadm.site removes them from {listed(forwarders)}"
        return
    differing = [
        host
        for host, there in forwarders.items()
        if (there["max_connections"], len(there["ports"])) != (wanted["max_connections"], len(wanted["ports"]))
        or len(list(configured(wanted["ports"], wanted["addresses"], there))) < len(wanted["ports"])
    ]
    if differing:
        yield f"they differ from the inventory on {listed(differing)}: {SITE}"
    for port in (one for one in wanted["ports"] if not differing and not _serving(one, forwarders)):
        check = port["health_check"]
        asked = f"{check['path']} at port {check['port']}" if check else f"at port {port['target_port']}"
        yield f"port {port['port']} has no node that answers {asked}: look at the application's pods and Service"


def overview(wanted: Forwarding, forwarders: Mapping[str, Forwarder]) -> str:
    """Nodes without a pod of the application are down by design."""
    ports = (f"{port['port']} to {len(_serving(port, forwarders))} of {len(port['backends'])} nodes" for port in wanted["ports"])
    return f"at {listed(wanted['addresses'])}, {listed(ports)}"
