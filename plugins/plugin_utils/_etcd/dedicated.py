# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a dedicated etcd: which of them have to join it, and through which members."""

from __future__ import annotations

from typing import Any

import yaml
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_CLIENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, is_place_of, members_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def hosts(situation: Situation) -> list[Host]:
    """Those of the group etcd; none for another topology."""
    return [host for host in situation.hosts.values() if host.etcd_only]


def running(situation: Situation) -> list[Host]:
    """Those that have a member's manifest."""
    return [host for host in hosts(situation) if host.in_service]


def client_url(host: Host) -> str:
    return f"https://{url_host(str(host.address))}:{ETCD_CLIENTS}"


def stored_external(situation: Situation) -> dict[str, Any] | None:
    """The field etcd.external of the cluster's kubeadm-config."""
    living = situation.request.cluster
    text = (living["documents"]["cluster"] or "") if living else ""
    # Many checks ask, and parsing is slow.
    configuration = yaml.safe_load(text) if "external" in text else None
    external: dict[str, Any] | None = ((configuration or {}).get("etcd") or {}).get("external")
    return external


def is_healthy(host: Host, situation: Situation) -> bool:
    """Whether the host's member is a healthy voter."""
    return host.in_service and any(member["healthy"] and not member["learner"] and is_place_of(member, host) for member in members_of(situation.request))


def joining(situation: Situation) -> list[Host]:
    """The hosts that this run makes voters, in that order: those that have begun, or the one that has the snapshot, come first."""
    initialise, restoration = situation.course.initialise, situation.request.restoration
    # The etcd of an existing cluster never begins anew.
    if not situation.request.procedure.gives_steps or not (initialise or running(situation)):
        return []
    learners = [member for member in members_of(situation.request) if member["learner"]]
    holder = restoration.snapshot["host"] if restoration and restoration.snapshot else ""
    found = [host for host in hosts(situation) if host.in_run and host.found]
    todo = [host for host in found if initialise or not host.in_service or any(is_place_of(member, host) for member in learners)]
    return sorted(todo, key=lambda host: (host.host != holder, not host.in_service))


def peers(host: Host, situation: Situation) -> list[str]:
    """The client URLs of the other members that exist when a host joins."""
    order = joining(situation)
    there = [*running(situation), *order[: order.index(host)]]
    return list(dict.fromkeys(client_url(other) for other in there if other is not host))


def serving(situation: Situation, without: Host | None = None) -> Host | None:
    """A host on which etcd can be asked; `without` only if there is no other."""
    there = [*running(situation), *([without] if without and without.in_service else [])]
    return min(there, key=lambda host: (host is without, not is_healthy(host, situation)), default=None)
