# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `restore` prints before anything changes."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.replaced_node import KEPT
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import DATABASE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Restoration, Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import edited_containerd, endpoint, newer_data, rotations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.checks import database_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import lost, restored_from
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.summary import summary as site_summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation


def _owners_manifests(host: Host) -> str:
    if host.found is None or not host.in_run:
        return ""
    kubeadms = {f"{name}.yaml" for name in STATIC_PODS}
    copies = {name for group in host.found["condition"].get("duplicate_manifests", []) if kubeadms.intersection(group) for name in group}
    return listed(name for name in host.found["condition"]["leftovers"]["static_pods"] if name not in kubeadms | copies)


def _other_data(situation: Situation, restored: Restoration, snapshot: Snapshot) -> Iterator[str]:
    """Data that the owner may have meant instead of the snapshot."""
    holder = snapshot["host"]
    if holder and snapshot["path"] == f"/{DATABASE}" != database_of(situation, holder):
        yield f"etcd on {holder} does not use {snapshot['path']}. To restore its current data, use -e restore={holder}:{database_of(situation, holder)}."
    newer = list(newer_data.warnings(of_situation(situation), snapshot))
    yield from newer
    continued = [] if restored.serving or newer else list(restored_from(snapshot, restored.replaced))
    if continued:
        yield (
            f"The etcd data on {listed(continued)} comes from a repair or a restore after this snapshot. It will be replaced, with a backup in {KEPT}. "
            f"To restore that data instead, use -e restore={continued[0]}:{database_of(situation, continued[0])}."
        )


def summary(situation: Situation) -> list[str]:
    inputs, restored = situation.inputs, situation.request.restoration
    if not (restored and restored.snapshot):
        return site_summary(situation)
    kept = list(restored.replaced)
    pods = grouped(situation.control_planes, _owners_manifests)
    rows = [
        (kept, f"{verb(kept, 'stops', 'stop')} first; {verb(kept, 'its', 'their')} current data is kept in {KEPT}"),
        *((hosts, f"{verb(hosts, 'keeps', 'keep')} the static pods in {names}") for names, hosts in pods.items() if names),
        (["lost"], lost(restored.snapshot, situation.request.now)),
    ]
    source = restored.snapshot.get("url", restored.snapshot["path"])
    heading = f"Plan: restore the cluster {inputs.name} (Kubernetes {inputs.kubernetes_version}) from {source}."
    return site_summary(situation, "restores the snapshot", heading, rows)


def warnings(situation: Situation) -> Iterator[str]:
    yield from edited_containerd.warnings(situation.request)
    if situation.request.restoration is None:
        yield "An earlier run has already restored the snapshot. This run finishes that restore, and keeps what was written since."
    elif situation.request.restoration.snapshot:
        yield from _other_data(situation, situation.request.restoration, situation.request.restoration.snapshot)
        yield from endpoint.warnings(situation)
        yield from rotations.warnings(situation.request, situation.request.restoration.snapshot)
        if tried := [one["new"] for node in situation.request.found.values() for one in node.get("trial", {}).values()]:
            yield f"The restore ends the trial of Kubernetes {tried[0]}."
