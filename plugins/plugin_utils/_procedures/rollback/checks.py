# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What cannot be rolled back."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.trial.state import trial_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.upgrade import COMPONENTS, minor, older


def _releases(situation: Situation) -> list[str]:
    """Those that are in effect on the control planes, from the oldest to the newest."""
    found = [situation.configured_version, *(node.components.get(name) for node in situation.versions for name in COMPONENTS)]
    return sorted({version for version in found if version and release(version)}, key=lambda version: release(version) or ())


def _final(situation: Situation, old: str, new: str) -> Problem:
    facts = {host.host: host.found["upgrade"] for host in situation.with_kubelet if host.found and host.found["upgrade"]}
    # Later snapshots of this minor version were taken before its patch releases.
    left = {version: before for one in facts.values() for version, before in one["previous"].items() if minor(before) < minor(version) == minor(new)}
    first, before = max(left.items(), key=lambda pair: release(pair[0]) or (), default=(new, old))
    taken = [(path, host) for host, one in facts.items() for path in one["snapshots"] if f"/before-{first}-" in path]
    snapshot = "{1}:{0}".format(*max(taken)) if taken else "ARCHIVE"
    finish = "run `ansible-playbook quorum.kubeadm.upgrade` to finish the upgrade. Otherwise " if situation.upgrade_under_way else ""
    return Problem(
        "this cluster",
        f"has Kubernetes {new} without emulation, so it cannot be rolled back to {old}",
        f"{finish}only a snapshot from before brings {before} back, and what was written since is lost: write {before} into cluster_kubernetes_version, "
        f"and run `ansible-playbook quorum.kubeadm.restore -e restore={snapshot} -e restore_over={situation.inputs.name}`",
    )


def check_minor(situation: Situation) -> Iterator[Problem]:
    there, wanted = _releases(situation), situation.inputs.kubernetes_version
    oldest = min([wanted, *there], key=minor)
    if there and minor(oldest) < minor(there[-1]) and "cluster_kubernetes_version" not in situation.refused_inputs:
        yield _final(situation, oldest, there[-1])


def check_last_upgrade(situation: Situation) -> Iterator[Problem]:
    """If the inventory still has the version of the last upgrade, success would say that it was taken back."""
    there, wanted = _releases(situation), situation.inputs.kubernetes_version
    snapshots = [path for found in situation.request.found.values() if found["upgrade"] for path in found["upgrade"]["snapshots"]]
    last_was_trial = "/before-trial-" in max(snapshots, key=lambda path: path.rpartition("-")[2], default="")
    if there[-1:] != [wanted] or last_was_trial or any(check_minor(situation)):
        return
    recorded = [host.found["upgrade"]["previous"].get(wanted) for host in situation.control_planes if host.found and host.found["upgrade"]]
    before = max(filter(None, [*recorded, *there[:-1]]), key=lambda version: (version != wanted, release(version) or ()), default=wanted)
    if minor(before) < minor(wanted):
        yield _final(situation, before, wanted)
    elif older(before, wanted):
        yield Problem("cluster_kubernetes_version", f"is {wanted}, which the cluster has", f"write the release to return to; the one before was {before}")


def check_control_planes_known(situation: Situation) -> Iterator[Problem]:
    """One that was not read may have ended its emulation."""
    known = {host.name for host in situation.control_planes}.union(*situation.inventory)
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    unread = [host.host for host in situation.control_planes if host.found is None]
    unread += [node["name"] for node in nodes if node["control_plane"] and node["name"] not in known]
    if unread:
        write = f"it must be in the inventory and answer; if the machine is gone, run `{remove_command(unread)}`"
        yield Problem(listed(unread), "is a control plane whose version cannot be read", write)
    for node in situation.versions if trial_of(situation.request.found) else ():
        if node.control_plane and node.host not in unread and not release(node.api_server() or ""):
            yield Problem(node.host, "the manifest of its API server names no release of Kubernetes", f"give the image a plain tag, or {RUN_REPAIR}")
