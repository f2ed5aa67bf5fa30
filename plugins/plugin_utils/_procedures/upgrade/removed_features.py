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
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.upgrade import minor
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.minors import MINORS, STATIC_POD

SHOWN = 20


def _minors(situation: Situation) -> list[int]:
    """Those that some kubelet has yet to reach."""
    following = situation.upgrade
    if following is None:
        return []
    oldest = min(filter(None, (minor(one.kubelet or one.running or "") for one in situation.versions)), default=minor(following["there"]))
    return [number for number in MINORS if oldest < number <= minor([following["version"], *following["further"]][-1])]


def _problems(situation: Situation, refusing: bool) -> Iterator[Problem]:
    living: Mapping[str, Any] = situation.request.cluster or {}
    facts = {host.host: host.found["upgrade"] for host in situation.with_kubelet if host.found and host.found["upgrade"]}
    static = [f"{name} on {host}" for host, own in facts.items() for name in own.get("referring_pods", [])]
    users = {**living.get("feature_use", {}).get("users", {}), STATIC_POD.name: static}
    for number in _minors(situation):
        gates = (yaml.safe_load(living["documents"]["kubelet"] or "") or {}).get("featureGates") or {}
        for row in MINORS[number].removed_features:
            if row.refuses is refusing and users.get(row.name) and (not row.only_without or gates.get(row.only_without) is False):
                yield Problem(abridged(users.pop(row.name), SHOWN), f"Kubernetes 1.{number} {row.effect}", row.advice)


def check(situation: Situation) -> Iterator[Problem]:
    """Not once an API server has the last version: a cluster that has it in part is worse off where it is."""
    if situation.upgrade and minor(situation.upgrade["there"]) < minor(situation.inputs.kubernetes_version):
        yield from _problems(situation, True)


def warnings(situation: Situation) -> Iterator[str]:
    living: Mapping[str, Any] = situation.request.cluster or {}
    if _minors(situation) and (problem := living.get("feature_use", {}).get("problem")):
        yield f"Workloads were not checked for features that the new version removes: {problem}"
    yield from (f"{one.subject}: {one.wrong}; {one.write}." for one in _problems(situation, False))
