# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan that takes back an upgrade on trial."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.trial import planned_trial, without_kubeadm
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import older


def todo(situation: Situation) -> list[str]:
    trial = trial_of(situation.request.found)
    return [host for host in trial.hosts if situation.hosts[host].in_run] if trial else []


def failing(situation: Situation) -> list[str]:
    """The control planes on which a component of the new version does not work."""
    return [host for host in todo(situation) if not all(one["healthy"] for one in situation.request.found[host]["trial"].values())]


def _old(situation: Situation) -> str:
    trial = trial_of(situation.request.found)
    return trial.old if trial else situation.configured_version or situation.version


def planned(situation: Situation) -> dict[str, Any]:
    old = _old(situation)
    return {"upgrade": without_kubeadm(old), "trial": planned_trial(situation, "absent", old, todo(situation)), "failing_trial": failing(situation)}


def summary(situation: Situation) -> Iterator[str]:
    if (trial := trial_of(situation.request.found)) and todo(situation):
        yield f"Plan: roll the cluster {situation.inputs.name} back from the trial of Kubernetes {trial.new} to {trial.old}. No data is lost."
    if hosts := failing(situation):
        yield f"Plan: the components that are not healthy on {listed(hosts)} are rolled back first."


def closing(situation: Situation) -> Iterator[str]:
    trial, old = trial_of(situation.request.found), _old(situation)
    if trial and (excluded := [host for host in trial.hosts if host not in todo(situation)]):
        yield f"Done: Kubernetes {trial.new} is still on trial on {listed(excluded)}, which --limit excludes."
        return
    yield f"Done: the cluster {situation.inputs.name} has Kubernetes {old}, and no upgrade is on trial."
    if older(situation.version, old):
        yield f"Next: run the same command again to return to {situation.version}."
    elif trial or situation.version != old:
        yield f"Next: make sure that cluster_kubernetes_version is {old}; with a later version, `upgrade` would install it without a trial."
