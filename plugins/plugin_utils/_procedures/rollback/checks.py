# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What cannot be rolled back."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.trial import last_snapshot, own_snapshots
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import COMPONENTS, minor, older


def _releases(situation: Situation) -> list[str]:
    """Those that are in effect on the control planes, from the oldest to the newest."""
    found = [situation.configured_version, *(node.components.get(name) for node in situation.versions for name in COMPONENTS)]
    return sorted({version for version in found if version and release(version)}, key=lambda version: release(version) or ())


def _final(situation: Situation, old: str, new: str) -> Problem:
    facts = [host.found["upgrade"] for host in situation.with_kubelet if host.found and host.found["upgrade"]]
    # Later snapshots of this minor version were taken before its patch releases.
    left = {version: before for one in facts for version, before in one["previous"].items() if minor(before) < minor(version) == minor(new)}
    first, before = max(left.items(), key=lambda pair: release(pair[0]) or (), default=(new, old))
    taken = [(path, host) for path, host in own_snapshots(situation) if f"/before-{first}-" in path]
    snapshot = "{1}:{0}".format(*max(taken)) if taken else "ARCHIVE"
    finish = "run `ansible-playbook quorum.kubeadm.upgrade` to finish the upgrade. Otherwise, " if situation.upgrade_under_way else ""
    which = "" if taken else f", where ARCHIVE is the path of an archive that was taken with {before}"
    return Problem(
        "this cluster",
        f"cannot be rolled back from Kubernetes {new} to {old}, because a minor upgrade can be rolled back only while it is on trial",
        f"{finish}the only way back is to restore a snapshot from before the upgrade, which discards everything written since: "
        f"set cluster_kubernetes_version to {before}, "
        f"and run `ansible-playbook quorum.kubeadm.restore -e restore={snapshot} -e restore_over={situation.inputs.name}`{which}",
    )


def check_minor(situation: Situation) -> Iterator[Problem]:
    there, wanted = _releases(situation), situation.inputs.kubernetes_version
    oldest = min([wanted, *there], key=minor)
    if there and minor(oldest) < minor(there[-1]) and "cluster_kubernetes_version" not in situation.refused_inputs:
        yield _final(situation, oldest, there[-1])


def check_last_upgrade(situation: Situation) -> Iterator[Problem]:
    """If the inventory still has the version of the last upgrade, success would say that it was taken back."""
    there, wanted = _releases(situation), situation.inputs.kubernetes_version
    last_was_trial = "/before-trial-" in last_snapshot(situation)
    if there[-1:] != [wanted] or last_was_trial or any(check_minor(situation)):
        return
    recorded = [host.found["upgrade"]["previous"].get(wanted) for host in situation.control_planes if host.found and host.found["upgrade"]]
    before = max(filter(None, [*recorded, *there[:-1]]), key=lambda version: (version != wanted, release(version) or ()), default=wanted)
    if minor(before) < minor(wanted):
        yield _final(situation, before, wanted)
    elif older(before, wanted):
        yield Problem(
            "cluster_kubernetes_version",
            f"is {wanted}, which the cluster already runs",
            f"set it to the version to roll back to; the previous version was {before}",
        )


def check_control_planes_known(situation: Situation) -> Iterator[Problem]:
    """One that was not read may have ended its emulation."""
    known = {host.name for host in situation.control_planes}.union(*situation.inventory)
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    unread = [host.host for host in situation.control_planes if host.found is None]
    unread += [node["name"] for node in nodes if node["control_plane"] and node["name"] not in known]
    if unread:
        write = f"every control plane must be in the inventory and reachable; if the machine is gone, run `{remove_command(unread)}`"
        yield Problem(listed(unread), f"{verb(unread, 'is a control plane', 'are control planes')} whose version cannot be read", write)
    for node in situation.versions if trial_of(situation.request.found) else ():
        if node.control_plane and node.host not in unread and not release(node.api_server() or ""):
            yield Problem(node.host, "the image tag in kube-apiserver.yaml is not a Kubernetes version", f"tag the image with its version, or {RUN_REPAIR}")
