# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only a run that checks the forwarded ports and has all proxies applies a change of them. The others plan with what the proxies forward."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import indexed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

SETTINGS = ("target_port", "health_check", "proxy_protocol")
WARNING = (
    "cluster_forwarded_ports: the inventory differs from what the proxies forward, and this run does not apply that. "
    "Run `ansible-playbook quorum.kubeadm.site` with all proxies."
)


def _item(port: Mapping[str, Any], given: Sequence[dict[str, Any]], situation: Situation) -> dict[str, Any] | None:
    """The inventory's item if it describes this port of a proxy, else one that does. A misspelt group must not cost a port its backends."""
    leaving = [host.host for host in situation.leaving]
    known = {*groups(situation), *situation.inventory.control_planes, *situation.inventory.workers, *leaving}
    for item in given:
        if not port["backends"] or (known.issuperset(item["nodes"]) and all(item[key] == port[key] for key in SETTINGS)):
            return item
    nodes = [host.host for host in (*situation.nodes, *situation.leaving) if host.name in port["backends"]]
    return {**{key: port[key] for key in ("port", *SETTINGS)}, "nodes": nodes} if nodes else None


def as_the_proxies_have_it(situation: Situation) -> tuple[Situation, list[str]]:
    """The situation with the inputs that were applied last, and a warning if those are not the inventory's."""
    procedure, inputs = situation.request.procedure, situation.inputs
    if not situation.virtual_ips or not any(proxy.found for proxy in situation.proxies):
        return situation, []
    is_partial = procedure.gives_steps and not situation.course.initialise and not all(proxy.in_run for proxy in situation.proxies)
    # A visit has to drain what the proxies forward, whatever the inventory says by now.
    visits = procedure.walks and "new endpoint" not in procedure.aspects
    if not (is_partial or visits or (procedure.needs_hosts and "diagnosing" in procedure.aspects)):
        return situation, []
    hosts = sorted([*situation.proxies, *situation.leaving], key=lambda host: host.host != situation.active_router)
    found = [there for host in hosts if host.found and (there := host.found.get("forwarder"))]
    # Of a damaged file, only the inventory knows what it was.
    there = next((one for one in found if one["ports"]), None)
    kept = inputs if found else replace(inputs, forwarded_ports=[])
    if there:
        given = indexed(inputs.forwarded_ports, lambda item: item["port"])
        kept = replace(
            inputs,
            forwarded_ports=[item for port in there["ports"] if (item := _item(port, given.get(port["port"], ()), situation))],
            forwarded_addresses=there["own_addresses"],
            forwarded_max_connections=there["max_connections"] or inputs.forwarded_max_connections,
        )
    return (situation, []) if kept == inputs else (replace(situation, inputs=kept), [WARNING])
