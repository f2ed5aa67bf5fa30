# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `restore` prints before anything changes."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.replaced_node import KEPT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._causes.facts import of_situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import edited_containerd, newer_data, rotations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import lost
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.summary import summary as site_summary


def summary(situation: Situation) -> list[str]:
    inputs, restored = situation.inputs, situation.request.restoration
    if not (restored and restored.snapshot):
        return site_summary(situation)
    kept = list(restored.replaced)
    rows = [
        (kept, f"{verb(kept, 'stops', 'stop')} first; what {verb(kept, 'it has', 'they have')} is kept in {KEPT}"),
        (["lost"], lost(restored.snapshot, situation.request.now)),
    ]
    source = restored.snapshot.get("url", restored.snapshot["path"])
    heading = f"Plan: restore the cluster {inputs.name} (Kubernetes {inputs.kubernetes_version}) from {source}."
    return site_summary(situation, "restores the snapshot", heading, rows)


def warnings(situation: Situation) -> Iterator[str]:
    yield from edited_containerd.warnings(situation.request)
    if situation.request.restoration is None:
        yield (
            "An earlier run has restored this cluster, and this one goes on with its work, whatever -e restore names. To replace the cluster by another "
            f"snapshot, run again when this run has ended, with -e restore_over={situation.inputs.name}."
        )
    elif situation.request.restoration.snapshot:
        yield from newer_data.warnings(of_situation(situation), situation.request.restoration.snapshot)
        yield from rotations.warnings(situation.request, situation.request.restoration.snapshot)
        if tried := [one["new"] for node in situation.request.found.values() for one in node.get("trial", {}).values()]:
            yield f"The restore ends the trial of Kubernetes {tried[0]}."
