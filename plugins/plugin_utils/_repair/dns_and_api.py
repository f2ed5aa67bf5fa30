# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects of cluster_dns_on_every_node and cluster_pods_use_endpoint that were deleted or changed. Switching either on is left to `reconfigure`."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


def diagnose(facts: Facts) -> Iterator[Cause]:
    cluster, inputs = facts.cluster or {}, facts.inputs
    if not facts.serving or "dns_and_api" not in cluster:
        return
    # Other addresses are drift: a reconciler may still run, or the inventory may have an endpoint that does not exist yet.
    listed = cluster["dns_and_api"]["api"]
    if inputs.get("pods_use_endpoint") and not any(listed[str(one)] for one in (known.OWN_SLICE, known.SLICE)) and (work := dns_and_api.to_endpoint(inputs)):
        yield Cause(
            kind="api_service",
            hosts=[],
            title="pods cannot reach the API",
            evidence=[f"{name} is missing or empty" for name, there in listed.items() if not there],
            remedy="point the Service kubernetes at the endpoint again",
            # Before any remedy that waits for a pod.
            rank=Rank.WRITES,
            explains=(*NODE_LINES, "The cluster is what"),
            step=Step("dns_and_api.yml", facts.serving, work),
        )
    is_idle = (cluster["lease"] or {}).get("procedure") in (None, REPAIR)
    if is_idle and inputs.get("dns_on_every_node") and dns_and_api.dns_state(cluster) == known.INCOMPLETE:
        yield Cause(
            kind="node_dns",
            hosts=[],
            title="DNS queries no longer stay on their node",
            evidence=[f"{known.DAEMON_SET} was deleted, or {known.SERVICE} has lost its trafficDistribution"],
            remedy="set up DNS on every node again",
            rank=Rank.OBJECTS,
            explains=("The cluster is what",),
            step=Step("dns_and_api.yml", facts.serving, {"dns": True}),
        )
