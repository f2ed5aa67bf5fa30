# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan is made of: the inventory, and what was found on the hosts and in the cluster."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timezone
from typing import Any, NotRequired, TypedDict, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state import Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.scheduled_snapshots import ScheduledSnapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import Interface, Route, System
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_serving import KubeletServing
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates import Certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node import FoundSnapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import EncryptionAtRest
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.machine_condition import Condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import Membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.upgrade_facts import UpgradeFacts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure_run import Run, Verdict, this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import REMOVE_NODE, RESTORE, SITE, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restoration import Restoration, Snapshot, restored_from, revision_bump, taken_out


class Listener(TypedDict):
    """A TCP port that is listened on; nothing of the process is known where the kernel itself listens."""

    port: int
    address: str
    process: str | None


class Containerd(TypedDict):
    """containerd on a host: what is installed, and what the distribution has."""

    version: str | None
    package: str | None
    docker: NotRequired[str | None]
    candidate: str | None


class Kubelet(TypedDict):
    """The kubelet on a host."""

    version: str | None


class Resolved(TypedDict):
    """What the endpoint's name means on a host."""

    addresses: list[str]
    hosts_file: list[str]
    stale_copies: list[str]


class Node(Membership):
    """What module node_info tells of a host, as far as the plan needs it."""

    unfinished: bool
    system: System
    hostname: str
    kernel: str
    memory_mb: int
    interfaces: list[Interface]
    routes: list[Route]
    condition: Condition
    taken_by: str | None
    clock_ahead: tuple[float, float]
    """By how many seconds the host's clock is ahead of the controller's, at least and at most."""
    default_address: str | None
    default_interface: str | None
    node_ip: NotRequired[str | None]
    network_driver: str | None
    busy: list[str]
    listening: list[Listener]
    containerd: Containerd
    kubelet: Kubelet
    certificates: list[Certificate]
    kubelet_elsewhere: list[str]
    kubelet_serving: KubeletServing
    outdated_components: list[str]
    encryption: EncryptionAtRest
    images: dict[str, str]
    own_proxies: list[str]
    api_ready: bool
    api_problem: str | None
    firewall: list[str]
    package_proxy: bool
    packages_interrupted: bool
    reboot_required: bool
    absent_sysctls: NotRequired[list[str]]
    absent_files: NotRequired[list[str]]
    resolved: Resolved | None
    snapshots: ScheduledSnapshots
    snapshot: FoundSnapshot | None
    etcd_revision: int | None
    restoring: bool
    upgrade: UpgradeFacts | None


@dataclass(frozen=True)
class Request:
    """Everything a plan is made of."""

    groups: Groups
    run: frozenset[str]
    """The hosts that this run is for."""
    variables: Mapping[str, Mapping[str, Any]]
    """The variables of each host of the cluster; only `cluster_*`, `ansible_host`, `ansible_port`, `ip` and those in `unread` are read."""
    found: Mapping[str, Node]
    """What the hosts that could be reached were found to be."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """What was said of the others, by OpenSSH, sudo or Ansible, where they were asked."""
    unread: Mapping[str, str] = field(default_factory=dict)
    """Further variables that stand for an input in their user's mind, each with the input's name."""
    online: bool = False
    """Whether URLs may be asked for what they lead to."""
    cluster: Cluster | None = None
    """What a control plane told of the living cluster."""
    procedure: Procedure = SITE
    said: frozenset[str] = frozenset()
    """The names of the variables that were said with `-e`."""
    now: datetime = field(default_factory=lambda: datetime.now(timezone.utc))
    words: Mapping[str, Any] = field(default_factory=dict)
    """The procedure's own words that were said, with their values."""
    own_run: Run = field(default_factory=this_run)
    lease_verdict: Verdict = "unknown"
    """Whether the run that holds the Lease of the procedures lives, where one does."""
    vault: bool = False
    """Whether the run was given a vault password."""
    restoration: Restoration | None = None
    """With procedure `restore`, until the first control plane runs with the snapshot; `cluster` is then the one that the snapshot was taken of."""

    @property
    def hosts(self) -> list[str]:
        """All hosts of the cluster, each once."""
        return list(dict.fromkeys([*self.groups.control_planes, *self.groups.workers, *self.groups.proxies]))

    @property
    def removed(self) -> list[str]:
        """The nodes that are to leave the cluster, as the user says them: a list, or a text with commas."""
        said = self.words.get("remove") if self.procedure is REMOVE_NODE else None
        names = said if isinstance(said, (list, tuple)) else re.split(r"[,\s]+", str(said or ""))
        return list(dict.fromkeys(str(name) for name in names if name))


def is_restored(cluster: Cluster | None) -> bool:
    """Whether the cluster that lives is one that `restore` has brought back, and only its further nodes are left to join."""
    return cluster is not None and cluster["lease"] is not None and cluster["lease"]["procedure"] == RESTORE.name


def restoring(request: Request, snapshot: Snapshot | None, problem: Problem | None = None) -> Request:
    """Look at the hosts as they will be when the control planes have been taken out, and at the cluster that the snapshot was taken of.

    A cluster that a killed run has restored, and that serves, is not replaced again: it is looked at as it is.
    """
    control_planes = {host: request.found[host] for host in request.groups.control_planes if host in request.found}
    there = {host: node for host, node in control_planes.items() if node["state"] != "clean"}
    # A procedure that was at work when the snapshot was taken is not any more; one that works on the cluster now is not to be disturbed.
    lease = request.cluster["lease"] if request.cluster and request.lease_verdict == "alive" else None
    # By its own account it may still be initialising: under a name that the snapshot does not have, its Node has no label until kubeadm has set it.
    serves: dict[str, Node] = {host: {**node, "state": "control_plane"} for host, node in there.items() if node["restoring"] and node["api_ready"]}
    # Others write to it since its API server is ready, which is before the Lease can say so. Until then nobody joins, and etcd has a single member.
    if serves and request.cluster and request.cluster["reachable"] and len(request.cluster["etcd_members"]) < 2:
        return replace(request, found={**request.found, **serves}, cluster={**request.cluster, "lease": lease})
    return replace(
        request,
        found={**request.found, **{host: cast(Node, taken_out(node)) for host, node in there.items()}},
        # etcd begins with a new member.
        cluster={**snapshot["cluster"], "lease": lease, "etcd_members": []} if snapshot and snapshot["cluster"] else None,
        restoration=Restoration(
            snapshot=snapshot,
            problem=problem,
            replaced=there,
            serving=tuple(host for host, node in there.items() if node["api_ready"] and not node["restoring"]),
            # What lives tells by its Lease whether its restore has come to its end.
            restored={} if snapshot is None or (request.cluster and request.cluster["reachable"]) else restored_from(snapshot, there),
            bump=revision_bump(snapshot, there, request.now) if snapshot else 0,
        ),
    )
