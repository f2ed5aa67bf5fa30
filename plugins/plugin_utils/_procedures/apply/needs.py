# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which procedures a cluster needs to match its inventory, as far as one look at it tells."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import IDENTITY
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import RESOURCES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.change_checks import check_endpoint_stays
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.findings import left_by
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.procedure import CHANGE_ENDPOINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.procedure import ROTATE_ENCRYPTION_KEY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.procedure import UPGRADE


def changes_endpoint(situation: Situation) -> bool:
    return left_by(situation) == CHANGE_ENDPOINT.name or any(check_endpoint_stays(situation))


def upgrades(situation: Situation) -> bool:
    differs = situation.inputs.kubernetes_version != situation.configured_version
    return differs or left_by(situation) == UPGRADE.name or bool(UPGRADE.todo(situation.seen_by(UPGRADE)))


def encrypts(situation: Situation) -> bool:
    """Whether objects have to be rewritten. `rotate_encryption_key` replaces a generated key each time, so it must not run without a reason."""
    if left_by(situation) == ROTATE_ENCRYPTION_KEY.name:
        return True
    described = encryption.described(situation.seen_by(RECONFIGURE))
    if not described or not all(host.in_run for host in (*situation.control_planes, *situation.etcd_members)):
        return False
    there = list(encryption.there(situation).values()) or [{}]
    if any(encryption.said(has.get(resource, [])) != encryption.said(described.get(resource, [])) for has in there for resource in {*has, *described}):
        return True
    if not any(map(encryption.said, described.values())):
        return situation.inputs.encryption_provider != IDENTITY
    return "secrets" in described and any(host.found and host.found["encryption"].get("has_plain_secret") for host in situation.control_planes)


def completes_cluster(situation: Situation) -> bool:
    """Whether `site` has to mend the cluster's membership before a rolling procedure can even be planned."""
    return bool(situation.replacing or situation.replaced or situation.course.registering or situation.course.reset)


def adds_control_planes(situation: Situation) -> bool:
    return bool(situation.joining_as(control_plane=True) or dedicated.joining(situation))


def has_room_for_drains(situation: Situation) -> bool:
    """Whether the requests of each worker's pods fit on the other workers of the cluster."""
    cluster: Mapping[str, Any] = situation.request.cluster or {}
    loads = cluster.get("pod_demands", {}).get("nodes", {})
    workers = [node for node in cluster.get("nodes", ()) if not node["control_plane"] and node["name"] in loads]
    usable = [node["name"] for node in workers if node["ready"] and not node["unschedulable"] and not node["taints"]]
    free = {resource: sum(loads[name]["free"][resource] for name in usable) for resource in RESOURCES}
    return len(usable) > 1 and all(
        loads[node["name"]]["movable"][resource] <= free[resource] - (loads[node["name"]]["free"][resource] if node["name"] in usable else 0)
        for node in workers
        for resource in RESOURCES
    )
