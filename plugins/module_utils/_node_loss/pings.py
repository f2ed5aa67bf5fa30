# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kubelet's ping timeouts in the DaemonSet of a node agent, whose watches would otherwise stay with a dead machine for 30 seconds or more."""

from __future__ import annotations

from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import Edit, FieldPath, value_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import PING_VARIABLES, ping_environment

# What the collection has set, as NAME=VALUE with spaces between them. A variable with any other value is the owner's.
MARKER = ("f:metadata", "f:annotations", "f:quorum.kubeadm/ping-timeouts")


class Pings(TypedDict):
    """The variables that the collection has set, and the names of the owner's."""

    ours: dict[str, str]
    owners: list[str]


def _container(workload: KubernetesObject) -> FieldPath:
    return (*fields.dotted("spec.template.spec.containers"), fields.item(name=workload["metadata"]["name"]))


def _variable(workload: KubernetesObject, name: str) -> FieldPath:
    return (*_container(workload), "f:env", fields.item(name=name))


def has_agent(workload: KubernetesObject) -> bool:
    """Whether a container has the workload's name, as in upstream's manifests."""
    return value_at(workload, _container(workload)) is not None


def read(workload: KubernetesObject) -> Pings:
    marked = (value_at(workload, MARKER) or "").split()
    there = {name: entry.get("value") for name in PING_VARIABLES if (entry := value_at(workload, _variable(workload, name)))}
    ours = {name: value for name, value in there.items() if f"{name}={value}" in marked}
    return Pings(ours=ours, owners=[name for name in there if name not in ours])


def wanted(there: Pings, budget: int) -> dict[str, str]:
    return {name: value for name, value in ping_environment(budget).items() if name not in there["owners"]}


def as_text(variables: dict[str, str]) -> str:
    return " ".join(f"{name}={variables[name]}" for name in PING_VARIABLES if name in variables)


def edits(workload: KubernetesObject, budget: int) -> list[Edit]:
    """What a workload lacks for a budget, which is 0 for none."""
    there = read(workload)
    new = wanted(there, budget)
    written = [Edit((*_variable(workload, name), "f:value"), value) for name, value in new.items()]
    removed = [Edit(_variable(workload, name), None) for name in there["ours"] if name not in new]
    return [Edit(MARKER, as_text(new) or None), *written, *removed] if new != there["ours"] else []


def is_ours(edit: Edit, workload: KubernetesObject) -> bool:
    return edit.path == MARKER or any(edit.path[:-1] == _variable(workload, name) for name in read(workload)["ours"])
