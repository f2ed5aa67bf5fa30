# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that the cloud controller manager has not initialised, or has deleted."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import CAUSES, PASSING, Cloud, findings
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import CONTROL_PLANE_LINES, ETCD_LINES, NODE_LINES, POD_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine


def _uninitialised(cloud: Cloud, hosts: dict[str, str]) -> Iterator[Cause]:
    explains = ("No node waits for the cloud", "The Helm releases", "No admission webhook", "Every API is", *POD_LINES)
    for one in findings(cloud, [name for name in hosts if name in cloud["uninitialised"]]):
        yield Cause(one.kind, [hosts[name] for name in one.names], one.title, one.evidence, one.remedy, explains=explains, transient=one.kind in PASSING)


def _lost_node(machine: Machine, when: str | None) -> Cause:
    """Its kubelet runs, and registers only when it starts."""
    looked_up = f"the provider ID {machine.provider_id}" if machine.provider_id else f"the name {machine.name}, or write its ID into cluster_provider_id"
    return Cause(
        "deleted_node",
        [machine.host],
        CAUSES["deleted_node"][0] if when else "the Node was deleted, perhaps by the cloud controller manager",
        [f"the event DeletingNode of {when}" if when else "no event says by whom; events are kept for an hour", "the machine still has the files of a node"],
        f"register it again; first make sure that the controller can find an instance with {looked_up}",
        cost="the kubelet restarts; labels and taints that are not in the inventory do not come back",
        explains=CONTROL_PLANE_LINES if machine.control_plane else NODE_LINES,
        step=Step("registration.yml", [machine.host]),
    )


def _lost_machine(machine: Machine, when: str, run_apply: str) -> Cause:
    return Cause(
        "deleted_machine",
        [machine.host],
        "the cloud controller manager has deleted the Node, because the cloud no longer has the machine",
        [f"the event DeletingNode of {when}", *(["its etcd member remains"] if machine.etcd else [])],
        f"to replace it, write the new machine's address and cluster_provider_id, and {run_apply}; otherwise run `{remove_command([machine.host])}`",
        rank=Rank.MACHINE,
        explains=("Every host is reachable", *(ETCD_LINES if machine.etcd else CONTROL_PLANE_LINES if machine.control_plane else NODE_LINES)),
    )


def diagnose(facts: Facts) -> Iterator[Cause]:
    if not facts.cluster or "cloud" not in facts.cluster:
        return
    cloud, machines = facts.cluster["cloud"], [machine for machine in facts.hosts.values() if machine.node]
    members = [member["name"] for member in facts.cluster["etcd_members"]]
    yield from _uninitialised(cloud, {machine.name: machine.host for machine in machines})
    for machine in (machine for machine in machines if machine.name not in cloud["provider_ids"]):
        when, state = cloud["deleted"].get(machine.name), facts.found.get(machine.host, {}).get("state")
        # Its API server would have another etcd than the cluster.
        is_outside_etcd = machine.etcd and members and machine.name not in members
        if state in MEMBER_STATES and (when or machine.has_cloud_controller) and not is_outside_etcd:
            yield _lost_node(machine, when)
        elif when and machine.host in facts.silent and not is_outside_etcd:
            yield _lost_machine(machine, when, facts.run_apply)
