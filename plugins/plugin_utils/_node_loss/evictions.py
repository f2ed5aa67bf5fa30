# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods the budget evicts early from a lost node: what a cluster should have for that, and what differs.

`inputs` are as in the plan, and `cluster` is what cluster_info has returned, or empty.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.evictions import DIFFERENT, EXCLUDED
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DEFAULT_TOLERATION, TOLERATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.timings import flags_in, toleration_of

Values = Mapping[str, Any]


def early(budget: int) -> int:
    """The seconds for which a pod that loses nothing stays on a node that is NotReady."""
    return min(3 * budget // 2, DEFAULT_TOLERATION)


def _has_own_tolerations(inputs: Values) -> bool:
    return not set(TOLERATIONS).isdisjoint(flags_in(inputs["kubeadm_config"].get("apiServer")))


def _seconds(inputs: Values) -> int:
    budget = inputs.get("node_loss_budget")
    return early(budget) if budget and early(budget) < DEFAULT_TOLERATION and not _has_own_tolerations(inputs) else 0


def leftover(inputs: Values, cluster: Values) -> int:
    """The shorter toleration that the API servers give to every pod, although the inventory does not ask for it; 0 for none."""
    text = str(cluster.get("documents", {}).get("cluster") or "")
    if TOLERATIONS[0] not in text or _has_own_tolerations(inputs):
        return 0
    seconds = toleration_of(flags_in(yaml.safe_load(text).get("apiServer")))
    return seconds if seconds < DEFAULT_TOLERATION else 0


def differences(inputs: Values, cluster: Values) -> Iterator[tuple[str, str, str]]:
    """For drift: the subject, what is there, and what is wanted."""
    if former := leftover(inputs, cluster):
        yield "the running pods' toleration of a lost node", f"{former} s", f"{DEFAULT_TOLERATION} s"
    if not (there := cluster.get("evictions")):
        return
    if there["seconds"] not in (None, _seconds(inputs)):
        words = {0: "", DIFFERENT: "another policy"}
        now, wanted = (words.get(seconds, f"{seconds} s") for seconds in (there["seconds"], _seconds(inputs)))
        yield "the toleration of new pods that lose nothing by eviction", now, wanted
    labelled = there["without_applications"] if inputs.get("node_loss_budget") else []
    if there["labelled"] != labelled:
        yield f"the nodes with the label {EXCLUDED}", ", ".join(there["labelled"]), ", ".join(labelled)


def work(inputs: Values, cluster: Values, expected: bool = False) -> dict[str, Any]:
    """The argument of the module dns_and_api; empty if it has nothing to do. `expected`: this run brings new nodes or a new API."""
    budget, former = inputs.get("node_loss_budget"), leftover(inputs, cluster)
    is_due = (budget and expected) or any(differences(inputs, cluster))
    return {"evictions": {"seconds": _seconds(inputs), "label": bool(budget), "former": former}} if is_due else {}


def completion(inputs: Values, cluster: Values, expected: bool = False) -> dict[str, Any]:
    """The same for procedures that restart no API server for a flag, and switch nothing off."""
    return work(inputs, cluster, expected) if inputs.get("node_loss_budget") and not leftover(inputs, cluster) else {}
