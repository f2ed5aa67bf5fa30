# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operators that move a pod themselves when its eviction is requested, and keep the API server from evicting it meanwhile."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import condition

WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
MACHINES = "/apis/kubevirt.io/v1/virtualmachineinstances"


def _domain(name: str) -> str:
    return ".".join(name.split(".")[-2:])


def is_machine(kind: str, api_version: str) -> bool:
    """Tell whether an owner is a virtual machine of KubeVirt."""
    return kind == "VirtualMachineInstance" and api_version.startswith("kubevirt.io/")


def migrates(machine: Mapping[str, Any]) -> bool:
    """Tell whether an eviction starts the live migration of a VirtualMachineInstance."""
    return condition(machine, "LiveMigratable").get("status") == "True" and machine["spec"].get("evictionStrategy", "").startswith("LiveMigrate")


def is_stuck(machine: Mapping[str, Any]) -> bool:
    """Tell whether a VirtualMachineInstance cannot migrate, and no other controller takes it down when it is evicted."""
    return condition(machine, "LiveMigratable").get("status") == "False" and machine["spec"].get("evictionStrategy") != "External"


def eviction_webhooks(configurations: Iterable[Mapping[str, Any]]) -> set[str]:
    """Return the names of the webhooks that ask for evictions by name; a policy engine gets them by a wildcard."""
    webhooks = (webhook for one in configurations for webhook in one.get("webhooks", []))
    return {one["name"] for one in webhooks if any("pods/eviction" in rule.get("resources", []) for rule in one.get("rules", []))}


def hears_evictions(owner: Mapping[str, Any], webhooks: Collection[str]) -> bool:
    """Tell whether one of these webhooks is named after the API group of a pod's controller, as strimzi-drain-cleaner.strimzi.io after core.strimzi.io."""
    return _domain(owner.get("apiVersion", "").partition("/")[0]) in map(_domain, webhooks)
