# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a plan that is about visiting nodes one after the other."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint import foreign_proxies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_hosts import IS_ENDPOINT, endpoint_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_plan import balancer_watch
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.visits import forwarders
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.balancer import asks_reporters, runs_reporter
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.completed import completed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import is_in_service
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import PlannedLease, PlannedVisit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import SKIP_DRAIN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def standbys(proxy: Host, situation: Situation) -> list[str]:
    """The other proxies that answer."""
    return [other.host for other in situation.proxies if other.host != proxy.host and other.found]


def _visit(host: Host, situation: Situation) -> PlannedVisit:
    walk, leaves = situation.order["control_planes"], host in situation.leaving
    names = {other.host: other.name for other in [*situation.nodes, *situation.leaving]} if host.control_plane else {}
    others = [other for other in walk if other != host.host and other in situation.hosts and situation.hosts[other] not in situation.suspended]
    ready = [other for other in others for found in [situation.hosts[other].found] if found and found["api_ready"]]
    mover = situation.endpoint_type.floating and host.host in situation.endpoint_type.proxies(situation.inventory)
    # The run that has left it out of service may have been of another procedure, which stopped keepalived or drained the API server.
    procedure, was_left = situation.request.procedure, host.host in situation.left_in_maintenance
    # Nobody takes what the only one gives away, and kubeadm itself asks the endpoint.
    hands_over = mover and (was_left or procedure.stops_proxy) and any(proxy.host != host.host for proxy in situation.proxies)
    turned_away = host.control_plane and others and (was_left or procedure.stops_api_server(situation, host))
    visit = PlannedVisit(
        name=host.name,
        control_plane=host.control_plane,
        serving=(ready or others or [host.host])[0],
        proxies=[proxy.host for proxy in situation.proxies if situation.proxies_left_out.get(proxy.host, True)] if turned_away else [],
        address=situation.inputs.endpoint_address if hands_over else "",
        # Among those that leave, the others of them: leadership is well with any that stays.
        later=[names[other] for other in walk[walk.index(host.host) + 1 :] if not leaves or other not in situation.hosts] if host.control_plane else [],
        enters=not host.etcd_only and (not leaves or is_in_service(host, situation)),
        returns=not host.etcd_only and not leaves,
    )
    if host in situation.separate_proxies:
        visit.update({"enters": False, "returns": False, "standbys": standbys(host, situation)})
    if hands_over and not procedure.stops_proxy:
        visit["keeps_address"] = True
    if situation.request.keeps_pods(host.host):
        visit["keeps_pods"] = True
    if proxies := forwarders(host, situation):
        visit["forwarders"] = proxies
    if (turned_away or was_left) and (sockets := foreign_proxies.sockets(host, situation)):
        visit.update({"proxies": list(sockets), "sockets": sockets, "backend": foreign_proxies.backend(host)})
    if turned_away and ready and asks_reporters(situation) and runs_reporter(host):
        visit["balancer"] = balancer_watch(host, situation.hosts[ready[0]], situation)
    return visit


def _todo(situation: Situation) -> list[str]:
    """The hosts on which the procedure has something to do, and those that a run which was cut short has not put back into service."""
    procedure = situation.request.procedure
    own = set(procedure.todo(situation)).difference(completed(situation.request))
    left = situation.left_in_maintenance if procedure.walks else []
    staying = [host for host in situation.visitable if host.in_run]
    return [host.host for host in [*situation.leaving, *staying] if host.host in own or host.host in left]


def _drains(situation: Situation) -> bool:
    """Whether nodes are emptied before they are worked on."""
    procedure = situation.request.procedure
    return procedure.drains and procedure.needs_drain(situation) and not situation.said(SKIP_DRAIN)


def _notes(situation: Situation) -> dict[str, str]:
    """What sets a node apart when nodes are visited one after the other."""
    suspended = [host.host for host in situation.suspended]
    unreported = [host.host for host in situation.control_planes if asks_reporters(situation) and host.found and not runs_reporter(host)]
    said = [
        (situation.etcd_leader, "etcd leader"),
        (situation.active_router, "holds the virtual IP"),
        *((host, IS_ENDPOINT) for hosts in endpoint_hosts(situation) if len(hosts) == 1 for host in hosts),
        *((host, "is suspended" if host in suspended else "was left out of service by an earlier run") for host in situation.left_in_maintenance),
        *((host, "cannot leave the load balancer until site has started its health reporter") for host in unreported if host not in suspended),
        *situation.request.procedure.notes(situation).items(),
    ]
    return {
        host.host: ", ".join(note for name, note in said if name == host.host)
        for host in [*situation.leaving, *situation.visitable]
        if any(name == host.host for name, _note in said)
    }


def _lease(situation: Situation) -> PlannedLease:
    before = (situation.lease or {"run": ""})["run"]
    # A machine that did not answer when it was looked at would end the run here, with or without --limit.
    waits_for = [host.host for host in situation.visitable if before and host.found]
    return PlannedLease(run=situation.request.own_run.name, left=situation.lease is not None, takes_over=before, waits_for=waits_for)
