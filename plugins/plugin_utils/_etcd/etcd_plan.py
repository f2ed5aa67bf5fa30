# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a plan that is about etcd's topology and a dedicated etcd's members."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import JoiningMember, PlannedEtcd
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _authority(situation: Situation) -> str:
    """The host that has etcd's CA with its key, or gets it first."""
    hosts = [] if situation.course.initialise else [*situation.control_planes, *dedicated.running(situation)]
    return next((host.host for host in hosts if host.in_service and host.etcd["has_ca_key"]), situation.course.primary)


def _needing_authority(situation: Situation) -> list[str]:
    """The control planes that will lack the key, which kubeadm does not copy for an external etcd."""
    steps, first = situation.course.steps, _authority(situation)
    hosts = situation.control_planes if situation.etcd.dedicated and situation.request.procedure.gives_steps else []
    return [host.host for host in hosts if host.in_run and host.host != first and (steps[host.host] in ("join", "rejoin") or not host.etcd["has_ca_key"])]


def planned(situation: Situation) -> PlannedEtcd:
    hosts = [host for host in (*situation.leaving, *dedicated.hosts(situation)) if host.etcd_only]
    exists = bool(dedicated.running(situation))
    return PlannedEtcd(
        stacked=situation.etcd.beside_api_servers,
        ours=situation.etcd.ours,
        joining=[
            JoiningMember(host=host.host, peers=dedicated.peers(host, situation), replaces=exists and not host.in_service)
            for host in dedicated.joining(situation)
        ],
        serving={host.host: other.host for host in hosts if (other := dedicated.serving(situation, without=host))},
        authority=_authority(situation),
        needing_authority=_needing_authority(situation),
    )
