# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads that use what a minor version on the path of an upgrade removes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import feature_gates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS, STATIC_POD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

SHOWN = 20


def _minors(situation: Situation) -> list[int]:
    """Those that some kubelet has yet to reach."""
    following = situation.upgrade
    if following is None:
        return []
    oldest = min(filter(None, (minor(one.kubelet or one.running or "") for one in situation.versions)), default=minor(following["there"]))
    return [number for number in MINORS if oldest < number <= minor([following["version"], *following["further"]][-1])]


def _gates(documents: Mapping[str, str | None]) -> dict[str, bool]:
    cluster, kubelet = (yaml.safe_load(documents[name] or "") or {} for name in ("cluster", "kubelet"))
    return {**feature_gates.of_control_planes(cluster), **(kubelet.get("featureGates") or {})}


def _findings(situation: Situation) -> Iterator[tuple[bool, Problem]]:
    """Each with whether it is a reason to refuse."""
    living: Mapping[str, Any] = situation.request.cluster or {}
    facts = {host.host: host.found["upgrade"] for host in situation.with_kubelet if host.found and host.found["upgrade"]}
    static = [f"{name} on {host}" for host, own in facts.items() for name in own.get("referring_pods", [])]
    users = {**living.get("feature_use", {}).get("users", {}), STATIC_POD.name: static}
    if not any(own.get("selinux") for own in facts.values()):
        users.pop("shared_selinux_volume", None)
    rows = [(number, row) for number in _minors(situation) for row in MINORS[number].removed_features]
    off = [name for name, value in _gates(living["documents"]).items() if value is False] if rows else []
    for number, row in rows:
        if users.get(row.name) and row.gate not in off and (not row.only_without or row.only_without in off):
            yield row.refuses, Problem(abridged(users.pop(row.name), SHOWN), f"Kubernetes 1.{number} {row.effect}", row.advice)
    if rows and (problem := living.get("feature_use", {}).get("problem")):
        yield True, Problem("workloads", f"were not checked for features that the new version removes: {problem}", "correct that, and run again")


def _may_refuse(situation: Situation) -> bool:
    """Not once an API server has the last version: a cluster that has it in part is worse off where it is."""
    return situation.upgrade is not None and minor(situation.upgrade["there"]) < minor(situation.inputs.kubernetes_version)


def check(situation: Situation) -> Iterator[Problem]:
    yield from (problem for refuses, problem in _findings(situation) if refuses and _may_refuse(situation))


def warnings(situation: Situation) -> Iterator[str]:
    yield from (f"{one.subject}: {one.wrong}; {one.write}." for refuses, one in _findings(situation) if not (refuses and _may_refuse(situation)))
