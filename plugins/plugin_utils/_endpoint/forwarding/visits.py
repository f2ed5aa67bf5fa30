# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What forwarded ports mean for the visits of nodes."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import selected
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def forwarders(host: Host, situation: Situation) -> list[str]:
    """The proxies that take a node out of their forwarded ports for its visit. Any procedure puts back what an earlier run has left out."""
    procedure, names = situation.request.procedure, [name for item in situation.inputs.forwarded_ports for name in item["nodes"]]
    if not (names and procedure.walks and situation.virtual_ips):
        return []
    is_disturbed = (procedure.drains and procedure.needs_drain(situation)) or host.host in situation.left_in_maintenance
    if not is_disturbed or all(other.host != host.host for other in [*situation.leaving, *selected(names, situation)]):
        return []
    # A proxy that leaves may have the virtual IP until its own turn.
    leaving = [other.host for other in situation.leaving if other.found and other.host in situation.endpoint_type.proxies(situation.inventory)]
    return [*(proxy.host for proxy in situation.proxies if situation.proxies_left_out.get(proxy.host, True)), *leaving]


def surplus(nodes: Sequence[str], serving: Mapping[str, Collection[str]]) -> list[str]:
    """Those of the nodes that have to wait, so that a wave takes at most half of those that serve a port, or one."""
    spare, waiting = {port: max(1, len(names) // 2) for port, names in serving.items()}, []
    for node in nodes:
        ports = [port for port, names in serving.items() if node in names]
        if all(spare[port] for port in ports):
            spare.update({port: spare[port] - 1 for port in ports})
        else:
            waiting.append(node)
    return waiting
