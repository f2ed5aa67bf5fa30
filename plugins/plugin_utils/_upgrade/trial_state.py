# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade on trial. The cluster still has its old version, so that is what all other code is told."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.emulation import COMPONENTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor, older

START = "`ansible-playbook quorum.kubeadm.upgrade -e upgrade_trial=yes`"
WAYS_OUT = "`ansible-playbook quorum.kubeadm.upgrade` finishes it, and `ansible-playbook quorum.kubeadm.rollback` takes it back"


class Trial(NamedTuple):
    """A cluster's trial, as the control planes that answer have it."""

    old: str
    new: str
    hosts: list[str]
    """Those with a component on trial."""
    lacking: list[str]
    """Those with a component that is not."""
    is_finishing: bool
    """Whether a component runs the new minor version without emulation."""

    def __str__(self) -> str:
        state = f"Kubernetes {self.new} is on trial on {listed(self.hosts)}, in emulation of {self.old}"
        if self.is_finishing:
            return f"{state}, and an upgrade has begun to finish it: run `ansible-playbook quorum.kubeadm.upgrade` again"
        return f"{state}: {WAYS_OUT}" + (f"; {START} extends it to {listed(self.lacking)}" if self.lacking else "")


def effective_tags(node: Node | Mapping[str, Any]) -> dict[str, str]:
    """The tags of the static pods' images, without `v`; for a component on trial, the release that it emulates."""
    tags = {name: image.rpartition(":")[2].removeprefix("v") for name, image in node["images"].items()}
    return {**tags, **{name: one["old"] for name, one in node.get("trial", {}).items()}}


def trial_of(found: Mapping[str, Any]) -> Trial | None:
    """found: the facts of each host."""
    members = {host: node for host, node in found.items() if node.get("state") == "control_plane"}
    hosts = [host for host, node in members.items() if node.get("trial")]
    if not hosts:
        return None
    first = next(iter(members[hosts[0]]["trial"].values()))
    lacking = [host for host, node in members.items() if len(node.get("trial", {})) < len(COMPONENTS)]
    minors = [minor(effective_tags(node).get(name, "")) for node in members.values() for name in COMPONENTS]
    return Trial(first["old"], first["new"], hosts, lacking, max(minors) > minor(first["old"]))


def effective_inputs(inputs: ClusterInputs, request: Request) -> ClusterInputs:
    """The inventory has the new version during a trial. A procedure that does not change versions works with the old one."""
    trial = None if request.procedure.replaces_packages or request.restoration else trial_of(request.found)
    return replace(inputs, kubernetes_version=trial.old) if trial and not trial.is_finishing and older(trial.old, inputs.kubernetes_version) else inputs
