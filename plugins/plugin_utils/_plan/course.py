# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which control plane is the primary, and what each host has to do to belong to the cluster."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES, UNFINISHED_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import Snapshot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure

Step = Literal["none", "init", "join", "rejoin", "register"]


@dataclass(frozen=True)
class Course:
    """Who is first, and what each host has to do."""

    primary: str
    initialise: bool
    serving: bool
    """Whether a control plane answers that can let others join."""
    ca_hash: str | None
    """The cluster that there is."""
    steps: dict[str, Step]
    reset: list[str]

    @cached_property
    def joining(self) -> list[str]:
        """The hosts that join, or join anew, in the inventory's order."""
        return [host for host, step in self.steps.items() if step in ("join", "rejoin")]

    @cached_property
    def registering(self) -> list[str]:
        """The hosts that belong to the cluster, and on which something is left to do for that."""
        return [host for host, step in self.steps.items() if step == "register"]


def what_is_lost(host: Host, cluster: Cluster | None) -> str:
    """What a living cluster has lost of a host that belongs to it; nothing where it has all.

    Somebody has deleted the Node. The machine goes on, and its kubelet registers only when it starts (registerWithAPIServer in pkg/kubelet).
    """
    if cluster is None or not cluster["reachable"] or host.state not in MEMBER_STATES:
        return ""
    node = next((node for node in cluster["nodes"] if node["name"] == host.name), None)
    if node is None:
        return "the cluster has lost its Node"
    return "its Node is not marked as a control plane" if host.state == "control_plane" and not node["control_plane"] else ""


def what_is_left(host: Host, cluster: Cluster | None, restored: bool = False) -> str:
    """What is left to do on a host that belongs to the cluster, and why; nothing where all is done."""
    if restored and host.state in MEMBER_STATES:
        return "pods keep running; a node that joined after the snapshot registers again"
    lost = what_is_lost(host, cluster)
    if lost:
        return f"registered again: {lost}"
    # Whoever looks at it while its API server does not answer would take it for half of a join, and have it join anew.
    done = host.state in MEMBER_STATES and host.found is not None and host.found["unfinished"]
    return "complete: kubeadm had finished when it was interrupted" if done else ""


def _step(host: Host, initialises: bool, left: str) -> Step:
    if not host.in_run or host.state is None:
        return "none"
    if host.state in MEMBER_STATES:
        return "register" if left else "none"
    if initialises:
        return "init"
    return "rejoin" if host.state in UNFINISHED_STATES else "join"


def set_course(hosts: Sequence[Host], procedure: Procedure, cluster: Cluster | None = None, snapshot: Snapshot | None = None) -> Course:
    """The primary is a control plane that serves already; only when there is none anywhere, the first one, which then initialises.

    Takes at least one control plane. Where there is a snapshot to begin with, the control plane that has it initialises.
    """
    control_planes = [host for host in hosts if host.control_plane]
    if snapshot:
        control_planes.sort(key=lambda host: (host.host != snapshot.get("keys_host", snapshot["host"]), not host.in_run))
    members = [host for host in control_planes if host.state == "control_plane"]
    serving = [host for host in members if host.found and host.found["api_ready"]]
    primary = (serving or members or control_planes)[0]
    steps: dict[str, Step] = {
        host.host: _step(host, not members and host is primary, what_is_left(host, cluster, snapshot is not None)) if procedure.gives_steps else "none"
        for host in hosts
        if host.node
    }
    return Course(
        primary=primary.host,
        initialise=not members,
        serving=bool(serving),
        ca_hash=(serving or members)[0].ca_hash if members else snapshot["ca_hash"] if snapshot else None,
        steps=steps,
        reset=[host.host for host in hosts if host.state in UNFINISHED_STATES and steps.get(host.host, "none") != "none"],
    )
