# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a plan that is about visiting nodes one after the other."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import PlannedLease, PlannedVisit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures import etcd_upkeep, reboot, removal, renewal
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import ETCD_DEFRAGMENT, SITE, SKIP_DRAIN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render import encryption


def _visit(host: Host, situation: Situation) -> PlannedVisit:
    walk, leaves = situation.order["control_planes"], host in situation.leaving
    names = {other.host: other.name for other in [*situation.nodes, *situation.leaving]}
    others = [other for other in walk if other != host.host and other in situation.hosts]
    ready = [other for other in others for found in [situation.hosts[other].found] if found and found["api_ready"]]
    mover = situation.endpoint_type.floating and host.host in situation.endpoint_type.proxies(situation.inventory)
    # Nobody takes what the only one gives away, and kubeadm itself asks the endpoint.
    hands_over = mover and any(proxy.host != host.host for proxy in situation.proxies)
    return PlannedVisit(
        name=host.name,
        control_plane=host.control_plane,
        serving=(ready or others or [host.host])[0],
        proxies=[proxy.host for proxy in situation.proxies if situation.proxies_left_out.get(proxy.host, True)] if host.control_plane and others else [],
        address=situation.inputs.endpoint_address if hands_over else "",
        # Among those that leave, the others of them: leadership is well with any that stays.
        later=[names[other] for other in walk[walk.index(host.host) + 1 :] if not leaves or other not in situation.hosts] if host.control_plane else [],
        enters=not leaves or removal.is_in_service(host, situation),
        returns=not leaves,
    )


# Where a procedure has something to do, as far as that is known from the look alone.
HOSTS_WITH_WORK: dict[str, Callable[[Situation], list[str]]] = {
    "reboot": reboot.todo,
    "etcd_defragment": etcd_upkeep.todo,
    "upgrade": lambda situation: [*(situation.upgrade["nodes"] if situation.upgrade else []), *situation.containerd_todo],
    "renew_certificates": renewal.todo,
    "remove_node": lambda situation: [host.host for host in situation.leaving],
    "rotate_encryption_key": encryption.todo,
}


def _todo(situation: Situation) -> list[str]:
    """The hosts on which the procedure has something to do, and those that a run which was cut short has not put back into service."""
    procedure = situation.request.procedure
    own = HOSTS_WITH_WORK[procedure.name](situation) if procedure.name in HOSTS_WITH_WORK else []
    left = situation.left_in_maintenance if procedure.walks else []
    staying = [host for host in situation.nodes if host.in_run]
    return [host.host for host in [*situation.leaving, *staying] if host.host in own or host.host in left]


def _compared(situation: Situation) -> list[str]:
    """The members whose files are compared with the cluster's ConfigMaps first: an upgrade writes them from those, and so does a control plane that joins."""
    members = [host for host in situation.nodes if host.in_run and host.state in MEMBER_STATES]
    if situation.upgrade:
        return [host.host for host in members if host.host in situation.upgrade["nodes"]]
    grows = situation.request.procedure is SITE and not situation.course.initialise and situation.joining_as(control_plane=True)
    return [host.host for host in members if grows and host.control_plane]


def _drains(situation: Situation) -> bool:
    """Whether nodes are emptied before they are worked on; of an upgrade, where the new kubelet or containerd wants it."""
    following = situation.upgrade
    wanted = following is None or any(visit["drain"] for visit in following["nodes"].values()) or bool(situation.containerd_todo)
    return situation.request.procedure.drains and wanted and not situation.said(SKIP_DRAIN)


def _notes(situation: Situation) -> dict[str, str]:
    """What sets a node apart when nodes are visited one after the other."""
    gives_back = etcd_upkeep.gives_back(situation) if situation.request.procedure is ETCD_DEFRAGMENT else {}
    said = [
        (situation.etcd_leader, "leads etcd"),
        (situation.active_router, "has the endpoint's address"),
        *((host, "an earlier run has not put it back into service") for host in situation.left_in_maintenance),
        *((host, f"containerd {situation.containerd_version}") for host in situation.containerd_todo),
        *((host, f"etcd gives back {size} MiB") for host, size in gives_back.items()),
        *((host.host, removal.note(host)) for host in situation.leaving if removal.note(host)),
    ]
    return {
        host.host: ", ".join(note for name, note in said if name == host.host)
        for host in [*situation.leaving, *situation.nodes]
        if any(name == host.host for name, _note in said)
    }


def _lease(situation: Situation) -> PlannedLease:
    before = (situation.lease or {"run": ""})["run"]
    # A machine that did not answer when it was looked at would end the run here, with or without --limit.
    waits_for = [host.host for host in situation.nodes if before and host.found]
    return PlannedLease(run=situation.request.own_run.name, left=situation.lease is not None, takes_over=before, waits_for=waits_for)
