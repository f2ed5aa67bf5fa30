# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs that bound what a lost machine costs applications."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import RECONFIGURED, RECONFIGURED_NODE, option

LONGEST_BUDGET = 300


def _budget(value: int) -> Iterator[Fault]:
    """How short it can be depends on the cluster, and is checked with it."""
    if not 0 <= value <= LONGEST_BUDGET:
        yield f"{value} is not between 0 and {LONGEST_BUDGET}", "write seconds, such as 20, or 0 for Kubernetes' defaults"


@dataclass(frozen=True)
class NodeLossInputs:
    """Timings, reservations, DNS, the pods' way to the API, and shutdowns."""

    node_loss_budget: int | None = option(
        None,
        "Seconds after which a lost node is NotReady and its pods have left their Services. The timings of heartbeats, evictions and leader elections "
        "follow from it; see `docs/configuration/node-loss.md`. 0 selects Kubernetes' defaults. Not set: 20, or up to 50 where that is too short.",
        check=_budget,
        convert=lambda value: value or None,
        effective=RECONFIGURED,
        example="20",
    )
    reserve_resources: bool = option(
        True,
        "Whether memory and CPU are reserved for the system, the kubelet and the control plane, by the size of each machine; see "
        "`docs/configuration/node-loss.md`. Not set: a node whose pods would no longer fit is left alone.",
        effective=RECONFIGURED_NODE,
    )
    dns_on_every_node: bool = option(
        True,
        "Whether every node runs CoreDNS and answers its own pods' queries; see `docs/configuration/node-loss.md#dns-on-every-node`.",
        effective=RECONFIGURED,
    )
    pods_use_endpoint: bool = option(
        True,
        "Whether the Service `kubernetes` points at the control plane endpoint instead of the API servers; see `docs/configuration/node-loss.md`. "
        "Not set: on for a new cluster with a `vip`, unless its pod network is `cilium` or `none`; an existing cluster keeps what it has. "
        "Exception: with the pod network `manifests` or `none`, it is off if a proxy is not a node or the endpoint is `external`.",
        effective=RECONFIGURED,
    )
    orderly_shutdown: bool = option(
        True,
        "Whether a node that shuts down takes its pods out of their Services before they stop; see `docs/configuration/node-loss.md#graceful-shutdown`.",
    )
