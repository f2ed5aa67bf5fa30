# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan that returns to an earlier patch release: for kubeadm, an upgrade to that release."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.steps import _drained
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import (
    COMPONENTS,
    NodeVersions,
    Upgrade,
    Visit,
    control_plane_version,
    minor,
    older,
)


def _is_ahead(wanted: str, *versions: str | None) -> bool:
    return any(version and minor(version) == minor(wanted) and older(wanted, version) for version in versions)


def _runs_later(node: NodeVersions, wanted: str) -> bool:
    return _is_ahead(wanted, node.kubelet, node.running, *map(node.components.get, COMPONENTS))


def next_step(situation: Situation) -> Upgrade | None:
    configured, wanted = situation.configured_version, situation.inputs.kubernetes_version
    if configured is None or minor(configured) != minor(wanted):
        return None
    order = all_hosts(situation.order)
    nodes = sorted(situation.versions, key=lambda node: order.index(node.host))
    # An upgrade that has stopped has given its kubeadm to all nodes.
    kubeadm = {host: found["kubeadm"]["version"] for host, found in situation.request.found.items() if "kubeadm" in found}
    ahead = [node for node in nodes if _runs_later(node, wanted) or _is_ahead(wanted, kubeadm.get(node.host))]
    first = next((node for node in ahead if node.control_plane and _runs_later(node, wanted)), None)
    applied = configured == wanted and any(node.control_plane and not _runs_later(node, wanted) for node in nodes)
    return Upgrade(
        there=control_plane_version(nodes, configured),
        version=wanted,
        further=[],
        own_etcd=False,
        snapshot=f"before-rollback-{wanted}",
        nodes={node.host: Visit(mode="apply" if node is first and not applied else "node", drain=_drained(node, wanted)) for node in ahead},
        etcd=None,
    )


def summary(situation: Situation) -> Iterator[str]:
    yield f"Plan: roll the cluster {situation.inputs.name} back to Kubernetes {situation.version}. No data is lost."
